package io.millrace.database.table.mergetree;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.catalog.definition.Catalogs;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.database.table.definition.Macros;
import io.millrace.database.table.insert.TableFixture;
import io.millrace.storage.part.TableColumn;
import io.millrace.storage.table.GranulePruner;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class AddedColumnsTest {
    /** Level 6 ignored the zone, and so stored this table. */
    @Test
    void aDefaultThatNoLongerCompilesFailsStatementsButNotTheTable() {
        TableEntry table = Catalogs.table(Catalogs.after("""
                CREATE TABLE t (t DateTime, due DateTime DEFAULT addDays(t, 1, 'Atlantis'))
                ENGINE = MergeTree ORDER BY t"""), "t");

        AddedColumns added = new AddedColumns(table,
                MergeTreeDefinition.of(table, new Macros(Map.of("shard", "1", "replica", "n1"))).layout(),
                TableFixture.CONTEXTS);

        assertThat(added.readRequest(List.of("due"), List.of(), GranulePruner.NONE).columns())
                .extracting(TableColumn::name)
                .containsExactly("due");
        assertThatThrownBy(added::check).isInstanceOf(UserException.class).hasMessageContaining("Atlantis");
    }
}
