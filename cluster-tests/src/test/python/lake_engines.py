"""Lets another engine read or compact Iceberg tables behind a REST catalog.

The arguments are the engine, the action, a JSON object with the addresses and keys, the namespace, and the tables.
The action "read" prints each table as lines of its name, a tab and a JSON array: first its columns, then each row.
The action "deletes" prints how many delete files each table has, and fails if a snapshot has a key twice.
"""

import json
import re
import sys
import tempfile
import urllib.request
from base64 import b64decode
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass
from datetime import date, datetime
from pathlib import Path
from typing import Any
from uuid import UUID

from pyiceberg.catalog.rest import RestCatalog
from pyiceberg.table import Table

type Answer = tuple[Sequence[str], Iterable[Sequence[object]]]


@dataclass(frozen=True)
class Lake:
    catalog: str
    s3: str
    key: str
    secret: str
    spark_jars: str = ""
    trino: str = ""

    def table(self, name: str) -> Table:
        login = {"s3.access-key-id": self.key, "s3.secret-access-key": self.secret}
        catalog = RestCatalog("lake", uri=self.catalog, **login, **{"s3.endpoint": self.s3, "s3.region": "us-east-1"})
        table: Table = catalog.load_table(name)
        return table


def read_with_pyiceberg(lake: Lake, name: str) -> Answer:
    rows = lake.table(name).scan().to_arrow()
    return rows.column_names, (list(row.values()) for row in rows.to_pylist())


def read_with_duckdb(lake: Lake, name: str) -> Answer:
    """DuckDB downloads its extensions for Iceberg and S3. So here it gets copies of the files that pyiceberg lists."""
    import duckdb  # type: ignore[import-not-found]

    table = lake.table(name)
    with tempfile.TemporaryDirectory() as folder:

        def copy(location: str) -> str:
            path = Path(folder, location.replace("/", "_").replace(":", "_"))
            with table.io.new_input(location).open() as file:
                path.write_bytes(file.read())
            return str(path)

        rows: list[Sequence[object]] = []
        for task in table.scan().plan_files():
            query = "SELECT * EXCLUDE (file_row_number) FROM read_parquet($data, file_row_number = true)"
            files: dict[str, object] = {"data": copy(task.file.file_path)}
            if task.delete_files:
                query += " WHERE file_row_number NOT IN (FROM read_parquet($deletes) SELECT pos WHERE file_path = $of)"
                files |= {"deletes": [copy(each.file_path) for each in task.delete_files], "of": task.file.file_path}
            found = duckdb.execute(query, files).to_arrow_table().to_pylist()
            rows += ([row.get(field.name) for field in table.schema().fields] for row in found)
    return [field.name for field in table.schema().fields], rows


def spark(lake: Lake) -> Any:  # noqa: ANN401 (the checker's environment has no Spark)
    from pyspark.sql import SparkSession  # type: ignore[import-not-found]

    catalog = "spark.sql.catalog.lake"
    settings = {
        "spark.jars": ",".join(map(str, Path(lake.spark_jars).glob("*.jar"))),
        "spark.driver.host": "127.0.0.1",
        "spark.driver.bindAddress": "127.0.0.1",
        "spark.driver.extraJavaOptions": "-XX:TieredStopAtLevel=1",
        "spark.ui.enabled": "false",
        "spark.sql.shuffle.partitions": "2",
        "spark.sql.extensions": "org.apache.iceberg.spark.extensions.IcebergSparkSessionExtensions",
        catalog: "org.apache.iceberg.spark.SparkCatalog",
        f"{catalog}.type": "rest",
        f"{catalog}.uri": lake.catalog,
        f"{catalog}.client.region": "us-east-1",
        f"{catalog}.s3.endpoint": lake.s3,
        f"{catalog}.s3.path-style-access": "true",
        f"{catalog}.s3.access-key-id": lake.key,
        f"{catalog}.s3.secret-access-key": lake.secret,
    }
    return SparkSession.builder.master("local[2]").config(map=settings).getOrCreate()


def read_with_spark(lake: Lake, name: str) -> Answer:
    rows = spark(lake).table(f"lake.{name}")
    return rows.columns, rows.collect()


def compact_with_spark(lake: Lake, name: str) -> None:
    spark(lake).catalog.refreshTable(f"lake.{name}")
    call = f"CALL lake.system.rewrite_data_files(table => 'lake.{name}', options => map('rewrite-all', 'true'))"
    if spark(lake).sql(call).first().rewritten_data_files_count == 0:
        sys.exit(f"Spark has rewritten no file of {name}")


def compete_with_spark(lake: Lake, name: str) -> None:
    """Compacts some times beside a writer. Iceberg refuses a compaction whose files have changed meanwhile."""
    for _ in range(3):
        try:
            compact_with_spark(lake, name)
            print("committed")
        except Exception as failure:
            if not re.search("ValidationException|CommitFailedException", str(failure)):
                raise
            print("refused")


def ask_trino(lake: Lake, statement: str) -> tuple[list[dict[str, str]], list[list[object]]]:
    headers = {"X-Trino-User": "test", "X-Trino-Client-Capabilities": "PARAMETRIC_DATETIME"}
    request = urllib.request.Request(f"{lake.trino}/v1/statement", statement.encode(), headers)
    columns: list[dict[str, str]] = []
    rows: list[list[object]] = []
    while True:
        with urllib.request.urlopen(request) as reply:
            page = json.load(reply)
        if "error" in page:
            sys.exit(f"{statement}: {page['error']['message']}")
        columns = page.get("columns", columns)
        rows += page.get("data", [])
        if "nextUri" not in page:
            return columns, rows
        request = urllib.request.Request(page["nextUri"], headers=headers)


def read_with_trino(lake: Lake, name: str) -> Answer:
    def decode(value: object, kind: str) -> object:
        if isinstance(value, str) and kind == "varbinary":
            return b64decode(value)
        return value.removesuffix(" UTC") if isinstance(value, str) and kind.startswith("timestamp") else value

    columns, rows = ask_trino(lake, f"SELECT * FROM lake.{name}")
    decoded = ([decode(value, column["type"]) for value, column in zip(row, columns, strict=True)] for row in rows)
    return [column["name"] for column in columns], decoded


def compact_with_trino(lake: Lake, name: str) -> None:
    ask_trino(lake, f"ALTER TABLE lake.{name} EXECUTE optimize")


def print_deletes(lake: Lake, name: str) -> None:
    """The key is the first column."""
    table = lake.table(name)
    key = table.schema().fields[0].name
    for snapshot in table.snapshots():
        keys = table.scan(selected_fields=(key,), snapshot_id=snapshot.snapshot_id).to_arrow()[key].to_pylist()
        if len(keys) != len(set(keys)):
            sys.exit(f"snapshot {snapshot.snapshot_id} of {name} has a key twice")
    print(sum(len(task.delete_files) for task in table.scan().plan_files()))


def as_text(value: object) -> str:
    match value:
        case bytes() | bytearray():
            return value.hex()
        case datetime() | date():
            return value.isoformat()
        case UUID():
            return str(value)
        case _:
            return format(value, "f")


def printing(read: Callable[[Lake, str], Answer]) -> Callable[[Lake, str], None]:
    def run(lake: Lake, name: str) -> None:
        columns, rows = read(lake, name)
        for row in (columns, *rows):
            print(name.split(".")[-1], json.dumps(list(row), default=as_text), sep="\t")

    return run


ACTIONS: dict[tuple[str, str], Callable[[Lake, str], None]] = {
    ("pyiceberg", "read"): printing(read_with_pyiceberg),
    ("pyiceberg", "deletes"): print_deletes,
    ("duckdb", "read"): printing(read_with_duckdb),
    ("spark", "read"): printing(read_with_spark),
    ("spark", "compact"): compact_with_spark,
    ("spark", "compete"): compete_with_spark,
    ("trino", "read"): printing(read_with_trino),
    ("trino", "compact"): compact_with_trino,
}


def main(engine: str, action: str, lake: str, namespace: str, *tables: str) -> None:
    for table in tables:
        ACTIONS[engine, action](Lake(**json.loads(lake)), f"{namespace}.{table}")


if __name__ == "__main__":
    main(*sys.argv[1:])
