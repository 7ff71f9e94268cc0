"""Spark and DuckDB for the benchmark of upserts. The arguments are the folders of the Iceberg tables and of the jars.

Each line of the input is a question, and gets a line with "answer", its milliseconds, and the answer in Base64:
  spark STATEMENT     the first row, with tabs between its values
  pid                 the process of Spark's JVM
  duckdb TABLE QUERY  the seconds that the query takes, and its row. The query reads from "stored"
"""

import sys
import time
from base64 import b64encode
from pathlib import Path

import duckdb  # type: ignore[import-not-found]
from pyiceberg.table import FileScanTask, StaticTable
from pyspark.sql import SparkSession  # type: ignore[import-not-found]


def quoted(location: str) -> str:
    return "'" + location.removeprefix("file:").replace("'", "''") + "'"


def live_rows(task: FileScanTask) -> str:
    """DuckDB downloads its extension for Iceberg. Without that, a join leaves the deleted positions out."""
    if not task.delete_files:
        return f"FROM read_parquet({quoted(task.file.file_path)})"
    deletes = ", ".join(quoted(each.file_path) for each in task.delete_files)
    return (
        f"SELECT * EXCLUDE (file_row_number) FROM read_parquet({quoted(task.file.file_path)}, file_row_number = true)"
        f" ANTI JOIN (SELECT pos FROM read_parquet([{deletes}])) ON pos = file_row_number"
    )


def ask_duckdb(table: Path, query: str) -> list[object]:
    stored = " UNION ALL ".join(f"({live_rows(t)})" for t in StaticTable.from_metadata(str(table)).scan().plan_files())
    with duckdb.connect() as database:
        start = time.perf_counter()
        row = database.execute(f"WITH stored AS ({stored}) {query}").fetchone()
        return [time.perf_counter() - start, *row]


def main(lakes: str, jars: str) -> None:
    settings = {
        "spark.jars": ",".join(map(str, Path(jars).glob("iceberg-spark-*.jar"))),
        "spark.driver.memory": "4g",
        "spark.driver.host": "127.0.0.1",
        "spark.driver.bindAddress": "127.0.0.1",
        "spark.ui.enabled": "false",
        "spark.ui.showConsoleProgress": "false",
        "spark.sql.warehouse.dir": lakes,
        "spark.sql.extensions": "org.apache.iceberg.spark.extensions.IcebergSparkSessionExtensions",
        "spark.sql.catalog.lake": "org.apache.iceberg.spark.SparkCatalog",
        "spark.sql.catalog.lake.type": "hadoop",
        "spark.sql.catalog.lake.warehouse": lakes,
    }
    spark = SparkSession.builder.master("local[*]").config(map=settings).getOrCreate()
    for line in sys.stdin:
        values: list[object]
        start = time.perf_counter()
        match line.strip().split(" ", 1):
            case ["spark", statement]:
                values = list(spark.sql(statement).first() or [])
            case ["pid"]:
                values = [spark.sparkContext._gateway.proc.pid]
            case ["duckdb", question]:
                table, query = question.split(" ", 1)
                values = ask_duckdb(Path(lakes, table), query)
            case _:
                sys.exit(f"no such question: {line}")
        milliseconds = 1000 * (time.perf_counter() - start)
        print("answer", milliseconds, b64encode("\t".join(map(str, values)).encode()).decode(), flush=True)


if __name__ == "__main__":
    main(*sys.argv[1:])
