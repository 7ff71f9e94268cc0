package io.millrace.database.table.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.DdlStatement;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class GroupSettingTest {
    @ParameterizedTest
    @ValueSource(strings = {"('b:9092', 't', 'g', 'CSV')", "('b:9092', 't') SETTINGS kafka_group_name = 'g'",
        "(shared, kafka_group_name = 'other') SETTINGS kafka_group_name = 'g'",
        " SETTINGS kafka_group_name = 'other', kafka_group_name = 'g'"})
    void findsTheGroupThatTheConsumersJoin(String engine) {
        var table = (DdlStatement.CreateTable) SqlParser.parse("CREATE TABLE q (n UInt8) ENGINE = Kafka" + engine)
                .statement();

        assertThat(GroupSetting.written(table.storage(), Optional.empty())).isEqualTo("g");
    }
}
