"""Builds valid compound files [MS-CFB] that ordinary tools do not produce: sectors in any order, free sectors between
them, and nested storages.
SPDX-License-Identifier: Apache-2.0"""
import hashlib
import struct

from cab_makers import cabinet

NONE, END, TABLE, LISTED = 0xFFFFFFFF, 0xFFFFFFFE, 0xFFFFFFFD, 0xFFFFFFFC
CLASS_ID = bytes.fromhex("84100c0000000000c000000000000046")
PLAIN = {"\x05SummaryInformation": bytes(400), "\u4840\u3fff": bytes(range(200)), "large": bytes(i * i % 251 for i in range(9000))}


def table(name):
    """Encodes a table's name as a stream name, with two letters in each character."""
    letters = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz._"
    pairs = [name[i:i + 2] for i in range(0, len(name), 2)]
    return "\u4840" + "".join(chr(0x3800 + letters.index(p[0]) + (letters.index(p[1]) << 6) if len(p) == 2 else 0x4800 + letters.index(p)) for p in pairs)


def numbers(values):
    return struct.pack(f"<{len(values)}I", *values)


def in_order(name):
    return len(name), name.upper()


class Compound:
    def __init__(self, tree, *, version=3, rng=None, free=0, waste=b"\0", class_id=CLASS_ID):
        """tree: {name: bytes, or such a tree}. 'rng' mixes everything up; 'free' sectors and what is free in others are full of 'waste'."""
        self.sector, self.rng, self.waste = (512 if version == 3 else 4096), rng, waste
        self.names, self.records, self.data = ["Root Entry"], [bytearray(128)], [None]
        self.records[0][:20] = "Root Entry".encode("utf-16-le")
        self.records[0][64:96] = struct.pack("<HBB3I16s", 22, 5, 1, NONE, NONE, self.storage(tree), class_id)
        small = [d if d and len(d) < 4096 else b"" for d in self.data]
        large = [d if d and len(d) >= 4096 else b"" for d in self.data]
        starts, table, room = self.chains(small, 64, free)
        large[0] = b"".join(room)
        while len(self.records) % (self.sector // 128):
            self.records.append(bytearray(struct.pack("<68x3I48x", NONE, NONE, NONE)))
        self.finish(version, starts, table, large, free)

    def mixed(self, n):
        places = list(range(n))
        if self.rng:
            self.rng.shuffle(places)
        return places

    def storage(self, tree):
        """Adds what is in it; the entry to begin a search with."""
        found = {}
        for name, inside in tree.items():
            found[name] = len(self.records)
            record = bytearray(128)
            self.names.append(name)
            self.records.append(record)
            self.data.append(inside if isinstance(inside, bytes) else None)
            record[:len(name) * 2] = name.encode("utf-16-le")
            state = bytes(16) if isinstance(inside, bytes) or not self.rng else self.rng.randbytes(36)
            child = NONE if isinstance(inside, bytes) else self.storage(inside)
            record[64:80] = struct.pack("<HBB3I", len(name) * 2 + 2, 2 if isinstance(inside, bytes) else 1, 1, NONE, NONE, child)
            record[80:80 + len(state)] = state

        def grow(names):
            if not names:
                return NONE
            middle = self.rng.randrange(len(names)) if self.rng else len(names) // 2
            i = found[names[middle]]
            self.records[i][68:76] = numbers([grow(names[:middle]), grow(names[middle + 1:])])
            return i
        return grow(sorted(found, key=in_order))

    def padded(self, data, unit):
        return data + (self.waste * unit)[:-len(data) % unit]

    def chains(self, contents, unit, free, own=0):
        """Where each begins, which piece follows which, the pieces, and places for 'own' more."""
        counts = [-(-len(c) // unit) for c in contents]
        places = self.mixed(sum(counts) + free + own)
        table, pieces, starts = [NONE] * len(places), [(self.waste * unit)[:unit]] * len(places), []
        for content, n in zip(contents, counts, strict=True):
            mine, places = places[:n], places[n:]
            starts.append(mine[0] if mine else END)
            for i, place in enumerate(mine):
                table[place] = mine[i + 1] if i + 1 < n else END
                pieces[place] = self.padded(content[i * unit:(i + 1) * unit], unit)
        self.left = places[free:]
        return starts, table, pieces

    def finish(self, version, small_starts, small_table, large, free):
        per = self.sector // 4
        small_bytes = numbers(small_table + [NONE] * (-len(small_table) % per))
        size = len(self.records) * 128
        total = sum(-(-len(c) // self.sector) for c in [*large, small_bytes]) + size // self.sector + free
        n, lists = 0, 0
        while n * per < total + n + lists:
            n += 1
            lists = -(-max(0, n - 109) // (per - 1))
        starts, table, pieces = self.chains([*large, small_bytes, bytes(size)], self.sector, free, n + lists)
        mine, others = self.left[:n], self.left[n:]
        for place in mine:
            table[place] = TABLE
        for i, place in enumerate(others):
            table[place] = LISTED
            some = mine[109 + i * (per - 1):109 + (i + 1) * (per - 1)]
            pieces[place] = numbers(some + [NONE] * (per - 1 - len(some)) + [others[i + 1] if i + 1 < lists else END])
        table += [NONE] * (n * per - len(table))
        for i, place in enumerate(mine):
            pieces[place] = numbers(table[i * per:(i + 1) * per])
        for i, data in enumerate(self.data):
            content = large[0] if i == 0 else data or b""
            start = starts[i] if i == 0 or len(content) >= 4096 else small_starts[i]
            self.records[i][116:124] = struct.pack("<II", 0 if data is None and i else start, len(content))
        self.at, place = [], starts[-1]
        for i in range(0, len(self.records), self.sector // 128):
            some = self.records[i:i + self.sector // 128]
            self.at += [(place + 1) * self.sector + 128 * k for k in range(len(some))]
            pieces[place], place = b"".join(some), table[place]
        header = struct.pack("<8s16x5H6x9I", bytes.fromhex("d0cf11e0a1b11ae1"), 62, version, 0xFFFE, 9 if version == 3 else 12, 6,
                             0 if version == 3 else size // self.sector, n, starts[-1], 0, 4096, starts[-2], len(small_bytes) // self.sector,
                             others[0] if others else END, lists)
        header += numbers((mine + [NONE] * 109)[:109])
        self.bytes = bytearray(header.ljust(self.sector, b"\0") + b"".join(pieces))

    def record(self, name):
        """Where its entry stands in the file."""
        return self.at[self.names.index(name)]


def compound(tree, **how):
    return bytes(Compound(tree, **how).bytes)


class Tables:
    """Builds an unusual installer database. String indexes have 2 or 3 bytes, and the caller chooses the tables'
    columns."""

    def __init__(self, *, wide=2, page=1252):
        self.wide, self.page, self.words, self.columns, self.tables = wide, page, [], [], {}

    def text(self, word):
        if not word:
            return 0
        word = word if isinstance(word, bytes) else word.encode("cp1252")
        if word not in self.words:
            self.words.append(word)
        return self.words.index(word) + 1

    def add(self, name, columns, *rows):
        """Adds a table. `columns` is {name: 's' or 4}."""
        out = b""
        for i, (column, kind) in enumerate(columns.items()):
            self.columns.append((self.text(name), (i + 1) ^ 0x8000, self.text(column), 0x8D48 if kind == "s" else 0x8104))
            for row in rows:
                out += self.text(row[i]).to_bytes(self.wide, "little") if kind == "s" else struct.pack("<I", row[i] ^ 0x80000000)
        self.tables[name] = out
        return self

    def streams(self):
        columns = b"".join(b"".join(c[i].to_bytes(self.wide if i in (0, 2) else 2, "little") for c in self.columns) for i in range(4))
        pool, data = b"", b""
        for w in self.words:
            pool += struct.pack("<HH", len(w), 1) if len(w) < 65536 else struct.pack("<HHI", 0, 1, len(w))
            data += w
        head = struct.pack("<I", self.page | (0x80000000 if self.wide == 3 else 0))
        return {table("_StringPool"): head + pool, table("_StringData"): data, table("_Columns"): columns, **{table(n): t for n, t in self.tables.items() if t}}


FILE, COMPONENT = {"File": "s", "Component_": "s", "FileName": "s", "FileSize": 4}, {"Component": "s", "Directory_": "s"}
DIRECTORY, HASH = {"Directory": "s", "Directory_Parent": "s", "DefaultDir": "s"}, {"File_": "s", **{f"HashPart{i}": 4 for i in range(1, 5)}}
TOP = ("TARGETDIR", "", "SourceDir")


def installer(cabinets, *, wide=2, sizes=None, hashes=()):
    """Builds an installer's streams from `cabinets`, which is {stream: [(method, [(key, data, attributes)])]}. The keys
    are also the file names, all in one folder. 'sizes' gives deliberately wrong sizes."""
    files = {k.decode(): d for folders in cabinets.values() for _, entries in folders for k, d, _ in entries}
    t = Tables(wide=wide).add("File", FILE, *((k, "C", f"{k[:4].upper()}~1|{k}", (sizes or {}).get(k, len(d))) for k, d in files.items()))
    t.add("Component", COMPONENT, ("C", "DIR")).add("Directory", DIRECTORY, TOP, ("DIR", "TARGETDIR", "DIR~1|A folder:src"))
    t.add("MsiFileHash", HASH, *((k, *(v & 0xFFFFFFFF for v in struct.unpack("<4i", hashlib.md5(files[k]).digest()))) for k in hashes))
    return {**t.streams(), **{n: cabinet(folders) for n, folders in cabinets.items()}, "\x05SummaryInformation": bytes(100)}
