"""Prints columns of an Iceberg table as ClickHouse's TabSeparated.

Arguments: the table's folder, the columns separated by commas or * for all, and pyiceberg's properties as NAME=VALUE.
"""

import sys

from pyiceberg.table import StaticTable

ESCAPES = str.maketrans({"\\": "\\\\", "\t": "\\t", "\n": "\\n"})


def main(folder: str, names: str, *properties: str) -> None:
    columns = tuple(names.split(","))
    table = StaticTable.from_metadata(folder, dict(each.split("=", 1) for each in properties))
    for row in table.scan(selected_fields=columns).to_arrow().to_pylist():
        line = "\t".join(str(row[column]).translate(ESCAPES) for column in (row if names == "*" else columns))
        sys.stdout.buffer.write(f"{line}\n".encode())


if __name__ == "__main__":
    main(*sys.argv[1:])
