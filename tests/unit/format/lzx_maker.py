"""Compresses data with LZX to create input for decompression tests. It writes every block type, and does not aim for
small output.
SPDX-License-Identifier: Apache-2.0"""
import struct

FRAME = 32768
EXTRA = [0, 0, 0, 0, *(min(i // 2 - 1, 17) for i in range(4, 50))]
BASE = [sum(1 << e for e in EXTRA[:i]) for i in range(50)]


def lengths(n):
    """Of n symbols with codes that are as long as each other, as far as that goes."""
    short = n.bit_length() - 1
    few = (2 << short) - n
    return [short] * few + [short + 1] * (n - few)


class Code:
    def __init__(self, n):
        self.lengths = lengths(n)
        few = self.lengths.count(self.lengths[0])
        self.codes = [i if i < few else 2 * few + i - few for i in range(n)]

    def __getitem__(self, symbol):
        return self.codes[symbol], self.lengths[symbol]


class Packer:
    def __init__(self, window, calls, kinds):
        slots = {20: 42, 21: 50}.get(window, 2 * window)
        self.main, self.length, self.low, self.pre = Code(256 + 8 * slots), Code(249), Code(8), Code(20)
        self.window, self.calls, self.kinds = 1 << window, calls, kinds
        self.recent, self.told, self.bits, self.n, self.seen = [1, 1, 1], False, [], 0, {}

    def put(self, value, n):
        if n:
            self.bits.append(format(value, f"0{n}b"))
            self.n += n

    def tell(self, code):
        """Lengths, as the difference to those that were told before; equal ones together."""
        at, kinds = 0, [0 if self.told else 17 - n for n in code]
        while at < len(kinds):
            run = next((i for i in range(at, len(kinds)) if code[i] != code[at]), len(kinds)) - at
            if run >= 4:
                self.put(*self.pre[19])
                self.put(run > 4, 1)
            self.put(*self.pre[kinds[at]])
            at += min(run, 5) if run >= 4 else 1

    def begin(self, kind, size):
        self.put(kind, 3)
        self.put(size, 24)
        if kind == 3:
            self.put(0, 16 - self.n % 16)
            return
        if kind == 2:
            for n in self.low.lengths:
                self.put(n, 3)
        for part in (self.main.lengths[:256], self.main.lengths[256:], self.length.lengths):
            for n in self.pre.lengths:
                self.put(n, 4)
            self.tell(part)
        self.told = True

    def match(self, kind, distance, n):
        r = self.recent
        if distance in r:
            slot = r.index(distance)
            r[slot], r[0] = r[0], distance
        else:
            slot = max(i for i in range(3, 50) if BASE[i] <= distance + 2)
            self.recent = [distance, *r[:2]]
        self.put(*self.main[256 + 8 * slot + min(n - 2, 7)])
        if n >= 9:
            self.put(*self.length[n - 9])
        rest, extra = distance + 2 - BASE[slot], EXTRA[slot]
        if slot >= 3 and kind == 2 and extra >= 3:
            self.put(rest >> 3, extra - 3)
            self.put(*self.low[rest & 7])
        elif slot >= 3:
            self.put(rest, extra)

    def pack(self, kind, data, at, end):
        while at < end:
            key = data[at:at + 4]
            before, n = self.seen.get(key), 0
            if before is not None and at - before <= self.window - 3 and end - at >= 4:
                while at + n < end and n < 257 and data[before + n] == data[at + n]:
                    n += 1
            if n:
                self.match(kind, at - before, n)
            else:
                self.put(*self.main[data[at]])
            for i in range(at, at + max(n, 1)):
                self.seen[data[i:i + 4]] = i
            at += max(n, 1)

    def all(self, data):
        """(bytes, how many they unpack to) of each frame; a block has two of them"""
        if self.calls:
            data = b"".join(translated(data[i:i + FRAME], i, self.calls) for i in range(0, len(data), FRAME))
        self.put(*(((1 << 32) + self.calls, 33) if self.calls else (0, 1)))
        for at in range(0, len(data), FRAME):
            number, end = at // FRAME, min(at + FRAME, len(data))
            kind = self.kinds[number // 2 % len(self.kinds)]
            size = min(2 * FRAME, len(data) - at)
            plain = b""
            if number % 2 == 0:
                self.begin(kind, size)
                plain = struct.pack("<III", *self.recent) if kind == 3 else b""
            if kind == 3:
                plain += data[at:end] + bytes(size % 2 if end - at < FRAME else 0)
            else:
                self.pack(kind, data, at, end)
            self.put(0, -self.n % 16)
            bits = "".join(self.bits)
            head = b"".join(struct.pack("<H", int(bits[i:i + 16], 2)) for i in range(0, len(bits), 16))
            self.bits, self.n = [], 0
            yield head + plain, end - at


def translated(frame, begin, size):
    """Targets of x86 calls become absolute."""
    out, i = bytearray(frame), 0
    while i < len(out) - 10:
        if out[i] == 0xE8:
            target, here = struct.unpack("<i", out[i + 1:i + 5])[0], begin + i
            if -here <= target < size - here:
                out[i + 1:i + 5] = struct.pack("<i", target + here)
            elif size - here <= target < size:
                out[i + 1:i + 5] = struct.pack("<i", target - size)
            i += 4
        i += 1
    return bytes(out)


def lzx(data, *, window=21, calls=0, kinds=(1, 2, 3)):
    return Packer(window, calls, kinds).all(data)
