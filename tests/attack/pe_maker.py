"""Generates malformed Portable Executables from a seed, by building a small valid one and damaging it. No binary file
needs to be committed.
SPDX-License-Identifier: Apache-2.0"""
import random, struct

NT, OPTIONAL = 0x80, 0x80 + 24


def resource(name=b"VS_VERSION_INFO"):
    """A resource section at virtual address 0x2000 with a version, as compilers write it."""
    def block(key, value, children=b"", text=0):
        head = key.encode("utf-16-le") + b"\0\0"
        head += b"\0" * (-(6 + len(head)) % 4)
        body = head + value
        body += b"\0" * (-(6 + len(body)) % 4) if children else b""
        whole = body + children
        return struct.pack("<HHH", 6 + len(whole), len(value) // (2 if text else 1), text) + whole
    fixed = struct.pack("<13I", 0xFEEF04BD, 0x10000, 1, 2, 1, 2, 0, 0, 4, 1, 0, 0, 0)
    text = b""
    for k, v in (("ProductName", "Hello"), ("FileVersion", "1.2.3.4"), ("CompanyName", "Hello Software")):
        s = block(k, v.encode("utf-16-le") + b"\0\0", text=1)
        text += s + b"\0" * (-len(s) % 4)
    info = block(name.decode(), fixed, block("StringFileInfo", b"", block("040904b0", b"", text, 1), 1))
    tree = b""
    for level, ident in enumerate((16, 1, 1033)):
        tree += struct.pack("<IIHHHH", 0, 0, 0, 0, 0, 1) + struct.pack("<II", ident, 0x80000000 | 24 * (level + 1) if level < 2 else 72)
    tree += struct.pack("<IIII", 0x2000 + 88, len(info), 0, 0)
    return tree + info


def base(wide=True, sections=3, overlay=b""):
    directories = 112 if wide else 96
    size = directories + 16 * 8
    rsrc = resource()
    rsrc += b"\0" * (-len(rsrc) % 512)
    pe = bytearray(b"MZ" + b"\0" * 58 + struct.pack("<I", NT) + b"\x0e\x1f stub".ljust(NT - 64, b"\0"))
    pe += b"PE\0\0" + struct.pack("<HHIIIHH", 0x8664 if wide else 0x14C, sections, 0, 0, 0, size, 0x22)
    optional = bytearray(size)
    struct.pack_into("<H", optional, 0, 0x20B if wide else 0x10B)
    struct.pack_into("<III", optional, 32, 0x1000, 0x200, 0)
    struct.pack_into("<II", optional, 56, 0x8000, 0x400)
    struct.pack_into("<I", optional, directories - 4, 16)
    struct.pack_into("<II", optional, directories + 16, 0x2000, len(rsrc))
    pe += optional
    raw = 0x400
    for i in range(sections):
        content = len(rsrc) if i == 1 else 0x200
        pe += struct.pack("<8sIIIIIIHHI", f".s{i}".encode(), content, 0x1000 * (i + 1), content, raw, 0, 0, 0, 0, 0x60000020)
        raw += content
    pe = pe.ljust(0x400, b"\0")
    for i in range(sections):
        pe += rsrc if i == 1 else bytes((i * 7 + k) & 255 for k in range(0x200))
    return pe + overlay


def directory(pe):
    return OPTIONAL + (112 if struct.unpack_from("<H", pe, OPTIONAL)[0] == 0x20B else 96)


def with_table(pe, entries, offset=None, size=None, after=b""):
    pe = bytearray(pe) + b"\0" * (-len(pe) % 8)
    struct.pack_into("<II", pe, directory(pe) + 32, len(pe) if offset is None else offset, len(entries) if size is None else size)
    return pe + entries + after


def entry(content, length=None, revision=0x200, kind=2):
    e = struct.pack("<IHH", 8 + len(content) if length is None else length, revision, kind) + content
    return e + b"\0" * (-len(e) % 8)


def by_hand():
    """Generates the handwritten cases as (name, bytes)."""
    pe, narrow = base(), base(wide=False)
    d = directory(pe)

    def put(fmt, at, *values, of=pe):
        out = bytearray(of)
        struct.pack_into(fmt, out, at, *values)
        return out
    yield "right", pe
    yield "right-32", narrow
    yield "empty", b""
    for n in (1, 2, 63, 64, NT, NT + 4, NT + 23, OPTIONAL, OPTIONAL + 95, d + 39, 0x400 - 1):
        yield f"cut-at-{n}", pe[:n]
    for name, start in (("zip", b"PK\3\4"), ("elf", b"\x7fELF"), ("ole", bytes.fromhex("d0cf11e0a1b11ae1")), ("script", b"#!/bin/sh\n"), ("text", b"hello\n"), ("xml", b"<?xml?>")):
        yield name, start + bytes(300)
    yield "ne", put("<2s", NT, b"NE")
    yield "le", put("<2s", NT, b"LE")
    yield "only-dos", b"MZ" + bytes(500)
    for at in (0, 1, 4, 0x3C, 0xFFFFFFFF, 0xFFFFFFF0, len(pe) - 4, len(pe), 0x7FFFFFFF):
        yield f"header-at-{at:x}", put("<I", 0x3C, at)
    for n in (0, 95, 96, 97, 4096, 4097, 0xFFFF):
        yield f"optional-size-{n}", put("<H", NT + 20, n)
    for n in (0, 1, 96, 97, 0xFFFF):
        yield f"sections-{n}", put("<H", NT + 6, n)
    for magic in (0, 0x107, 0x10A, 0x20C, 0xFFFF):
        yield f"magic-{magic:x}", put("<H", OPTIONAL, magic)
    for n in (0, 4, 5, 15, 17, 0xFFFFFFFF):
        yield f"directories-{n:x}", put("<I", d - 4, n)
    for field, at in (("size", 16), ("offset", 20)):
        for v in (0, 1, 0x200, 0x7FFFFFFF, 0x80000000, 0xFFFFFFFF, len(pe), len(pe) + 4095, len(pe) + 4097):
            yield f"section-{field}-{v:x}", put("<I", OPTIONAL + struct.unpack_from("<H", pe, NT + 20)[0] + 40 + at, v)
    for at, size in ((0x2000, 0xFFFFFFFF), (0xFFFFFFFF, 16), (0x1FFF, 100), (1, 1), (0x2000, 1), (0, 0xFFFF)):
        yield f"resources-{at:x}-{size:x}", put("<II", d + 16, at, size)
    at = pe.index(struct.pack("<II", 16, 0x80000000 | 24))
    for v in (0x80000000, 0x80000000 | 0x7FFFFFFF, 0x80000018, 0, 0xFFFFFFFF):
        yield f"resource-tree-{v:x}", put("<I", at + 4, v)  # a loop onto itself among them
    yield "resource-entries", put("<HH", at - 4, 0xFFFF, 0xFFFF)
    at = pe.index("VS_VERSION_INFO".encode("utf-16-le")) - 6
    for v in (0, 1, 5, 6, 7, 0xFFFF):
        yield f"version-length-{v}", put("<H", at, v)
        yield f"version-value-{v}", put("<H", at + 2, v)
    for name, e in (("garbage", b"\x30\x82\xff\xff" + bytes(60)), ("empty-sequence", b"\x30\0"), ("indefinite", b"\x30\x80" + bytes(40)), ("nested", b"\x30\x80" * 200),
                    ("no-content", b""), ("deep", b"\x30\x82\x10\0" * 900)):
        yield f"table-{name}", with_table(pe, entry(e))
    for n in (0, 1, 7, 8, 9, 0xFFFFFFFF, 0x7FFFFFFF):
        yield f"table-entry-length-{n:x}", with_table(pe, entry(bytes(32), length=n))
    for kind in (0, 1, 3, 0xEF, 0xFFFF):
        yield f"table-type-{kind:x}", with_table(pe, entry(bytes(32), kind=kind))
    yield "table-many", with_table(pe, entry(b"\x30\0") * 500)
    yield "table-without-content", with_table(pe, b"", offset=0x200, size=8)
    for offset, size in ((len(pe), 0), (len(pe), 0xFFFFFFFF), (0, 8), (8, 8), (0x400, 8), (len(pe) + 1, 7), (0xFFFFFFF8, 8), (len(pe) - 8, 16), (0xFFFFFFFF, 0xFFFFFFFF), (NT, 8)):
        yield f"table-at-{offset:x}-{size:x}", with_table(pe, bytes(8), offset, size)
    yield "bytes-after-the-table", with_table(pe, entry(b"\x30\0"), after=b"evil")
    for n in (1, 2, 3, 4, 5, 6, 7, 9):
        yield f"odd-size-{n}", pe + b"x" * n
    yield "overlap", put("<I", OPTIONAL + struct.unpack_from("<H", pe, NT + 20)[0] + 20, 0)
    yield "checksum", put("<I", OPTIONAL + 64, 0xFFFFFFFF)
    yield "header-in-itself", put("<I", 0x3C, 2, of=put("<4s", 2, b"PE\0\0"))
    yield "large", pe + bytes(8 << 20)


def by_chance(seed):
    """A file for each seed: a right one, changed some times where it matters most."""
    r = random.Random(seed)
    pe = bytearray(base(wide=r.random() < 0.7, sections=r.choice([0, 1, 2, 3, 3, 3, 8]), overlay=r.randbytes(r.choice([0, 0, 1, 8, 333]))))
    if r.random() < 0.4:
        pe = bytearray(with_table(pe, entry(r.randbytes(r.randrange(200))), after=r.randbytes(r.choice([0, 0, 0, 5]))))
    interesting = [0, 1, 7, 8, 0x7F, 0x80, 0xFF, 0x100, 0x7FFF, 0x8000, 0xFFFF, 0x10000, 0x7FFFFFFF, 0x80000000, 0xFFFFFFFE, 0xFFFFFFFF, len(pe), len(pe) - 1, len(pe) + 1]
    headers = 0x400
    for _ in range(r.randrange(1, 6)):
        where = r.randrange(len(pe)) if r.random() < 0.3 or len(pe) < headers else r.choice([r.randrange(0x3C, 0x40), r.randrange(NT, headers), r.randrange(OPTIONAL, OPTIONAL + 240)])
        how = r.randrange(6)
        if how == 0:
            pe[where % len(pe)] ^= 1 << r.randrange(8)
        elif how == 1:
            v = r.choice(interesting)
            n = r.choice([1, 2, 4])
            pe[where:where + n] = (v & (1 << 8 * n) - 1).to_bytes(n, "little")
        elif how == 2 and len(pe) > 100:
            del pe[r.randrange(len(pe)):]
        elif how == 3:
            pe[where:where] = r.randbytes(r.randrange(16))
        elif how == 4:
            n = r.randrange(64)
            pe[where:where + n] = r.randbytes(n)
        else:
            a, b = r.randrange(max(1, len(pe))), r.randrange(max(1, len(pe)))
            pe[a:a + 16] = pe[b:b + 16]
        if not pe:
            pe = bytearray(b"MZ")
    return bytes(pe)


def files(n, seed):
    """Generates n files: first all handwritten cases, then random ones."""
    made = 0
    for name, content in by_hand():
        if made < n:
            yield name, bytes(content)
            made += 1
    for i in range(n - made):
        yield f"seed-{seed + i}", by_chance(seed + i)
