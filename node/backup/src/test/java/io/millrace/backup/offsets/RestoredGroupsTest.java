package io.millrace.backup.offsets;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.Catalogs;
import io.millrace.sql.syntax.DdlStatement;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RestoredGroupsTest {
    private static final Catalog PRESENT = Catalogs
            .after("CREATE TABLE other (x UInt8) ENGINE = Kafka('b', 't', 'taken-copy', 'CSV')");

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            Kafka('b', 't', 'g', 'CSV')            | default.q  |   | Kafka('b', 't', 'g', 'CSV')
            Kafka('b', 't', 'g', 'CSV')            | default.q  | h | Kafka('b', 't', 'h', 'CSV')
            Kafka('b', 't', 'g', 'CSV')            | copy.q     |   | Kafka('b', 't', 'g-copy', 'CSV')
            Kafka('b', 't', g, 'CSV')              | default.q2 |   | Kafka('b', 't', 'g-default.q2', 'CSV')
            Kafka('b', 't', 'taken', 'CSV')        | copy.q     |   | Kafka('b', 't', 'taken-copy-2', 'CSV')
            Kafka('b', 't', 'g{shard}', 'CSV')     | copy.q     |   | Kafka('b', 't', 'g{shard}-copy', 'CSV')
            Kafka('b', 't', '{database}', 'CSV')   | copy.q     |   | Kafka('b', 't', '{database}', 'CSV')
            Kafka('b', 't', '{table}', 'CSV')      | copy.q     |   | Kafka('b', 't', '{table}-copy', 'CSV')
            Kafka('b', 't', '', 'CSV')             | copy.q     | h | Kafka('b', 't', '', 'CSV')
            Kafka SETTINGS kafka_group_name = 'g'  | copy.q     |   | Kafka SETTINGS kafka_group_name = 'g-copy'
            Kafka(c)                               | copy.q     |   | Kafka(c) SETTINGS kafka_group_name = 'of-c-copy'
            Kafka(c, kafka_group_name = 'g')       | copy.q     |   | Kafka(c, kafka_group_name = 'g') SETTINGS kafka_group_name = 'g-copy'
            """)
    void aCopyGetsAGroupOfItsOwn(String engine, String name, String given, String expected) {
        Catalog saved = Catalogs.after("CREATE NAMED COLLECTION c AS kafka_group_name = 'of-c'", create("q", engine));

        DdlStatement.CreateTable restored = new RestoredGroups(saved, PRESENT, Optional.ofNullable(given), Map.of())
                .apply(Catalogs.table(saved, "q"), (DdlStatement.CreateTable) Catalogs.parse(create(name, engine)));

        assertThat(restored).isEqualTo(Catalogs.parse(create(name, expected)));
    }

    private static String create(String name, String engine) {
        return "CREATE TABLE " + name + " (x UInt8) ENGINE = " + engine;
    }
}
