package io.millrace.catalog.ddl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.catalog.access.Directories;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.Catalogs;
import io.millrace.coordination.failpoint.Failpoints;
import io.millrace.coordination.failure.CorruptionException;
import io.millrace.storage.memory.MemoryDisk;
import io.millrace.storage.part.GoldenFile;
import io.millrace.storage.store.MetaSpace;
import io.millrace.storage.store.PartStore;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class CatalogRecordsTest {
    private static final Catalog LARGE = Catalogs.after(
            IntStream.range(0, CatalogRecords.MAX_ADDITIONS).mapToObj(i -> create("t" + i)).toArray(String[]::new));

    private final PartStore store = PartStore.open(new MemoryDisk().open(), Failpoints.NONE, InstantSource.system());
    private final MetaSpace space = store.space("catalog");
    private final CatalogRecords records = new CatalogRecords(space);

    private static String create(String table) {
        return "CREATE TABLE " + table + " (a UInt8) ENGINE = Memory";
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void aNewTableIsStoredAlone() throws IOException {
        records.save(LARGE);
        records.save(Catalogs.after(LARGE, create("added")));
        try (InputStream golden = getClass().getResourceAsStream("catalog-3.golden")) {
            assertThat(new String(space.get("catalog"), StandardCharsets.UTF_8))
                    .isEqualTo(new String(golden.readAllBytes(), StandardCharsets.UTF_8).strip());
        }
        space.delete("base");
        assertThatThrownBy(records::load).isInstanceOf(CorruptionException.class);
    }

    @Test
    void theEnginesOfLevel7AreReadFromTheirGoldenFile() throws IOException {
        Catalog catalog = Catalogs.after(
                "CREATE TABLE s (a UInt8) ENGINE = SharedMergeTree('/t/{uuid}', '{replica}') ORDER BY a",
                "CREATE TABLE c (a UInt8, b Nullable(UInt8)) ENGINE = CoalescingMergeTree(b) ORDER BY a",
                "CREATE TABLE m (a UInt8) ENGINE = Merge(REGEXP('^d'), '^[sc]$')");
        try (InputStream golden = getClass().getResourceAsStream("engines-7.golden")) {
            space.put("catalog", golden.readAllBytes());
        }
        assertThat(records.load()).contains(catalog);
    }

    @Test
    void everyChangeIsFoundAfterARestart() {
        Catalog catalog = LARGE;
        for (String statement : List.of(create("a"), create("b"), "CREATE DATABASE d", create("d.c"), "DROP TABLE b",
                "DROP TABLE t1", create("t1"), "DETACH TABLE t2", create("e"), "RENAME TABLE t3 TO f", create("g"),
                "DROP DATABASE d")) {
            catalog = Catalogs.after(catalog, statement);
            records.save(catalog);
            assertThat(new CatalogRecords(space).load()).as(statement).contains(catalog);
        }
    }

    @Test
    void aGrantRewritesNeitherTablesNorOtherUsers() throws IOException {
        Directories access = new Directories().admin("CREATE USER ann, bob");
        records.save(LARGE.with(access.directory));
        space.put("definitions", new byte[1]);
        space.put("access/USER/bob", new byte[1]);
        records.save(LARGE.with(access.admin("GRANT SELECT ON t TO ann").directory).at(500));
        assertThat(space.get("definitions")).hasSize(1);
        assertThat(space.get("access/USER/bob")).hasSize(1);
        assertThat(space.get("catalog")).asString(StandardCharsets.UTF_8).isEqualTo("{\"format\":7,\"ddlIndex\":500}");
        GoldenFile.check("access-record-v7.json", Objects.requireNonNull(space.get("access/USER/ann")));
    }

    @Test
    void theDirectoryIsFoundAfterARestartAndLeavesNothingBehind() {
        Directories access = new Directories();
        Catalog catalog = LARGE;
        CatalogRecords writer = records;
        for (String statement : List.of(create("a"), create("b"), "CREATE USER u", create("c"), "CREATE ROLE r",
                create("d"), "GRANT r TO u", "restart", "ALTER ROLE r RENAME TO s", "DROP TABLE c", create("e"),
                "DROP ROLE s", "restart", "DROP USER u", create("f"))) {
            if (statement.equals("restart")) {
                writer = new CatalogRecords(space);
                continue;
            }
            catalog = statement.contains("TABLE") ? Catalogs.after(catalog, statement)
                    : catalog.with(access.admin(statement).directory).at(catalog.ddlIndex() + 1);
            writer.save(catalog);
            assertThat(new CatalogRecords(space).load()).as(statement).contains(catalog);
        }
        assertThat(space.scan("")).containsOnlyKeys("catalog", "base");
    }
}
