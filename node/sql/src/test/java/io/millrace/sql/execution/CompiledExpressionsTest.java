package io.millrace.sql.execution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.sql.access.Principal;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.type.Block;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CompiledExpressionsTest {
    private static final Block BLOCK = Blocks
            .of("SELECT toDateTime('2024-03-05 10:20:30', 'UTC') + number AS ts, number AS id,"
                    + " 'k' || toString(number) AS key FROM numbers(2)");

    private static CompiledExpressions compile(String... texts) {
        return CompiledExpressions.compile(expressions(texts), BLOCK.schema(),
                () -> QueryContext.builder(Principal.NODE).build());
    }

    private static List<Expression> expressions(String... texts) {
        return Stream.of(texts).map(SqlParser::parseExpression).toList();
    }

    @Test
    void computesKeysAndGivesPlainColumnsAsTheyAre() {
        CompiledExpressions keys = compile("toYYYYMM(ts)", "id", "cityHash64(key) % 4");
        assertThat(keys.fields()).extracting(Field::name)
                .containsExactly("toYYYYMM(ts)", "id", "modulo(cityHash64(key), 4)");
        assertThat(keys.fields()).extracting(f -> f.type().text()).containsExactly("UInt32", "UInt64", "UInt8");
        assertThat(keys.requiredColumns()).containsExactly("ts", "id", "key");
        assertThat(keys.apply(BLOCK).get(1)).isSameAs(BLOCK.column("id"));
        assertThat(Blocks.text(new Block(new Schema(keys.fields()), keys.apply(BLOCK), 2)).getFirst())
                .startsWith("202403|0|");
    }

    @Test
    void keysOfBothSignsKeepTheTypeThatStoredPartsHave() {
        assertThat(compile("least(toInt64(id), 6000000001)", "greatest(id, -1)", "if(id = 0, -1, 6000000001)").fields())
                .extracting(f -> f.type().text())
                .containsOnly("Decimal(20, 0)");
    }

    @Test
    void needsOnlyTheColumnsThatAreRead() {
        Block narrow = new Block(new Schema(List.of(BLOCK.schema().field(1))), List.of(BLOCK.column(1)), 2);
        assertThat(compile("id + 1").apply(narrow).getFirst().rowCount()).isEqualTo(2);
    }

    @Test
    void castsDefaultsToTheColumnsType() {
        CompiledExpressions defaults = CompiledExpressions.compile(expressions("id", "now()"),
                List.of(DataTypes.parse("String"),
                        DataTypes.parse("DateTime64(3)")),
                BLOCK.schema(), () -> QueryContext.builder(Principal.NODE).build());
        assertThat(defaults.fields()).extracting(f -> f.type().text()).containsExactly("String", "DateTime64(3)");
        assertThat(defaults.apply(BLOCK).getFirst().rowCount()).isEqualTo(2);
    }

    @Test
    void refusesAggregatesAndUnknownNames() {
        assertThatThrownBy(() -> compile("sum(id)")).isInstanceOfSatisfying(UserException.class,
                e -> assertThat(e.code()).isEqualTo(
                        ErrorCode.ILLEGAL_AGGREGATION));
        assertThatThrownBy(() -> compile("nope")).isInstanceOfSatisfying(UserException.class,
                e -> assertThat(e.code()).isEqualTo(
                        ErrorCode.UNKNOWN_IDENTIFIER));
    }
}
