"""Encodes and decodes messages without the product's code. This small protobuf codec reads proto/*.proto, and converts
between dictionaries and canonical bytes.
SPDX-License-Identifier: Apache-2.0"""
import glob, os, re

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
VARINT = {"uint32", "uint64", "int32", "int64", "bool"}
MESSAGES, ENUMS = {}, {}


class Field:
    def __init__(self, number, name, kind, repeated, scope):
        self.number, self.name, self.kind, self.repeated, self.scope = number, name, kind, repeated, scope
        self.found = ()

    def target(self):
        """Returns the full name of the field's message or enum type, or None for a scalar."""
        if not self.found:
            self.found = (self._find(),)
        return self.found[0]

    def _find(self):
        if self.kind in VARINT or self.kind in ("string", "bytes"):
            return None
        parts = self.scope.split(".")
        for n in range(len(parts), 0, -1):
            name = ".".join(parts[:n] + [self.kind])
            if name in MESSAGES or name in ENUMS:
                return name
        raise KeyError(f"{self.scope}: {self.kind}")


def _block(text, at):
    depth = 1
    for i in range(at, len(text)):
        depth += {"{": 1, "}": -1}.get(text[i], 0)
        if depth == 0:
            return text[at:i], i + 1
    raise ValueError("unbalanced")


def _read(body, scope):
    at = 0
    while True:
        m = re.compile(r"(message|enum|oneof)\s+(\w+)\s*\{|(repeated\s+)?([\w.]+)\s+(\w+)\s*=\s*(\d+)\s*;").search(body, at)
        if not m:
            return
        if m.group(1):
            inner, at = _block(body, m.end())
            name = f"{scope}.{m.group(2)}"
            if m.group(1) == "enum":
                ENUMS[name] = {k: int(v) for k, v in re.findall(r"(\w+)\s*=\s*(\d+)\s*;", inner)}
            elif m.group(1) == "message":
                MESSAGES[name] = []
                _read(inner, name)
            else:
                _read(inner, scope)
            continue
        at = m.end()
        if scope in MESSAGES:
            MESSAGES[scope].append(Field(int(m.group(6)), m.group(5), m.group(4), bool(m.group(3)), scope))


for _path in sorted(glob.glob(f"{ROOT}/proto/*.proto")):
    _text = re.sub(r"//[^\n]*", "", open(_path).read())
    _text = re.sub(r"import[^;]*;|syntax[^;]*;", "", _text)
    _package = re.search(r"package\s+([\w.]+)\s*;", _text).group(1)
    _read(re.sub(r"package[^;]*;", "", _text), _package)


def _varint(n):
    n &= (1 << 64) - 1
    out = b""
    while True:
        out += bytes([n & 0x7F | (0x80 if n > 0x7F else 0)])
        n >>= 7
        if not n:
            return out


def _one(f, value):
    target = f.target()
    if f.kind in VARINT or target in ENUMS:
        return _varint(f.number << 3) + _varint(int(value))
    data = encode(target, value) if target else value.encode() if isinstance(value, str) else bytes(value)
    return _varint(f.number << 3 | 2) + _varint(len(data)) + data


def encode(name, values):
    out = b""
    unknown = set(values) - {f.name for f in MESSAGES[name]}
    if unknown:
        raise KeyError(f"{name}: {unknown}")
    for f in sorted(MESSAGES[name], key=lambda f: f.number):
        value = values.get(f.name)
        if f.repeated:
            out += b"".join(_one(f, v) for v in value or [])
        elif value is not None and (value not in (0, "", b"", False) or isinstance(value, dict)):
            out += _one(f, value)
    return out


def _read_varint(data, at):
    n = shift = 0
    while True:
        n |= (data[at] & 0x7F) << shift
        shift += 7
        at += 1
        if not data[at - 1] & 0x80:
            return n, at


def decode(name, data):
    """Decodes a message into a dictionary that has every field. An unset field is '', 0, b'' or [], and an unset
    message is None. Fields of a newer version are omitted."""
    out = {f.name: [] if f.repeated else None for f in MESSAGES[name]}
    for f in MESSAGES[name]:
        if not f.repeated and (f.kind in VARINT or f.target() in ENUMS):
            out[f.name] = 0
        elif not f.repeated and f.kind in ("string", "bytes"):
            out[f.name] = "" if f.kind == "string" else b""
    numbers = {f.number: f for f in MESSAGES[name]}
    at = 0
    while at < len(data):
        tag, at = _read_varint(data, at)
        f = numbers.get(tag >> 3)
        if tag & 7 == 0:
            value, at = _read_varint(data, at)
            value = value - (1 << 64) if f and f.kind in ("int32", "int64") and value >> 63 else value
        elif tag & 7 == 2:
            n, at = _read_varint(data, at)
            if n > len(data) - at:
                raise ValueError(f"{name}: cut off")
            value, at = data[at:at + n], at + n
            if f is None:
                continue
            if f.target():
                value = decode(f.target(), value)
            elif f.kind == "string":
                value = value.decode()
        else:
            raise ValueError(f"{name}: wire type {tag & 7}")
        if f is None:
            continue
        if f.repeated:
            out[f.name].append(value)
        else:
            out[f.name] = value
    return out
