"""Reads the tables of PyicebergIT, and fails unless they hold what that test has written.

Each argument is a JSON object: "directory" for a table without a catalog, or "table" with the properties of a catalog.
"""

import json
import math
import sys
from datetime import UTC, date, datetime, time
from decimal import Decimal
from uuid import UUID

from pyiceberg.catalog.rest import RestCatalog
from pyiceberg.table import StaticTable, Table

LONG = "é" * 40
COUNT = 3000

# The least, the greatest and an ordinary value of each column, in the rows with the ids 0, 1 and 2.
VALUES: dict[str, list[object]] = {
    "b": [False, True, True],
    "i8": [-128, 127, 1],
    "u16": [0, 65535, 1],
    "i32": [-(2**31), 2**31 - 1, 1],
    "u32": [0, 2**32 - 1, 1],
    "i64": [-(2**63), 2**63 - 1, 1],
    "u64": [Decimal(0), Decimal(2**64 - 1), Decimal(1)],
    "f32": [-math.inf, math.inf, 1.5],
    "f64": [-0.25, 1e300, "NaN"],
    "d9": [Decimal("-9999999.99"), Decimal("9999999.99"), Decimal("1.50")],
    "d18": [Decimal("-99999999999999.9999"), Decimal("99999999999999.9999"), Decimal("1.5")],
    "d25": [Decimal("-" + "9" * 20 + ".99999"), Decimal("9" * 20 + ".99999"), Decimal("-1.5")],
    "d38": [Decimal("-" + "9" * 38), Decimal("9" * 38), Decimal(1)],
    "day": [date(1970, 1, 1), date(2149, 6, 6), date(2024, 2, 29)],
    "day32": [date(1900, 1, 1), date(2299, 12, 31), date(2024, 2, 29)],
    "at": [
        datetime(1970, 1, 1, tzinfo=UTC),
        datetime(2106, 2, 7, 6, 28, 15, tzinfo=UTC),
        datetime(2024, 2, 29, 12, tzinfo=UTC),
    ],
    "at3": [
        datetime(1900, 1, 1, 0, 0, 0, 1000, tzinfo=UTC),
        datetime(2299, 12, 31, 14, 59, 59, 999000, tzinfo=UTC),
        datetime(2024, 2, 29, 3, tzinfo=UTC),
    ],
    "clock": [time(0), time(23, 59, 59, 999999), time(12, 30)],
    "s": ["", LONG, "a"],
    "fixed": [b"\0\0\0", b"zzz", b"a\0\0"],
    "e": ["no", "yes", "yes"],
    "u": [UUID(int=0), UUID(int=2**128 - 1), UUID("61f0c404-5cb3-11e7-907b-a6006ad3dba0")],
    "ip4": ["0.0.0.0", "255.255.255.255", "10.1.2.3"],
    "ip6": ["::", "ffff::1", "2001:db8::2"],
    "lc": [None, "y", "x"],
    "n": [None, 7, None],
    "list": [[], [[1, None], [], [3]], [[]]],
    "pairs": [[], [("a", ["x", "y"]), ("b", [])], [("c", ["x"])]],
    "tuple": [{"x": 0, "y": None}, {"x": 2, "y": "z"}, {"x": 1, "y": ""}],
    "json": ["{}", '{"a":{"b":1},"c":"x/y"}', '{"d":[1,2]}'],
}


def load(argument: str) -> Table:
    properties: dict[str, str] = json.loads(argument)
    if "directory" in properties:
        return StaticTable.from_metadata(properties.pop("directory"), properties)
    name = properties.pop("table")
    table: Table = RestCatalog("test", **properties).load_table(name)
    return table


def require(found: object, expected: object, what: str) -> None:
    if found != expected:
        sys.exit(f"{what}: expected {expected!r}, found {found!r}")


def check_rows(table: Table) -> None:
    rows = sorted(table.scan().to_arrow().to_pylist(), key=lambda row: row["id"])
    require([row["id"] for row in rows], list(range(COUNT)), "ids")
    require(set(rows[0]), {"id", "added", *VALUES}, "columns")
    for row in rows:
        for name, values in VALUES.items():
            found = "NaN" if isinstance(row[name], float) and math.isnan(row[name]) else row[name]
            require(found, values[row["id"] % 3], f"{name} of row {row['id']}")
        require(row["added"], [row["id"]] if row["id"] >= 2000 else None, f"added of row {row['id']}")


def check_skipping(table: Table) -> None:
    """Each of three commits has a file for each of three days, so a file has one of the three kinds of rows."""
    for condition, file_count, row_count in [
        ("id >= 0", 9, 3000),
        ("id >= 2990", 3, 10),
        ("at >= '2100-01-01T00:00:00+00:00'", 3, 1000),
        (f"s = '{LONG}'", 6, 1000),  # pyiceberg takes the bound "" for a missing one
        ("d25 < -2.00000", 3, 1000),
        ("d9 > 2.00", 3, 1000),
        ("u32 > 4000000000", 3, 1000),
        ("f64 is nan", 3, 1000),
        ("f32 < 0.0", 3, 1000),
        ("n is not null", 3, 1000),
        ("lc = 'x'", 3, 1000),
        ("day32 < '1950-01-01'", 3, 1000),
        ("id > 5000", 0, 0),
    ]:
        scan = table.scan(row_filter=condition, selected_fields=("id",))
        require((len(list(scan.plan_files())), scan.to_arrow().num_rows), (file_count, row_count), condition)


def main() -> None:
    for argument in sys.argv[1:]:
        table = load(argument)
        check_rows(table)
        check_skipping(table)
        print("right")


if __name__ == "__main__":
    main()
