package io.millrace.database.table.insert;

import static io.millrace.database.table.insert.TableFixture.column;
import static io.millrace.database.table.insert.TableFixture.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.Catalogs;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.log.BlockHash;
import io.millrace.coordination.log.SourceRange;
import io.millrace.database.table.definition.ServerDefaults;
import io.millrace.database.table.mergetree.InsertLimits;
import io.millrace.storage.part.GoldenFile;
import io.millrace.storage.quorum.Quorum;
import io.millrace.values.type.Block;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.number.NumberType;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ShipmentTest {
    @Test
    void keepsItsBytes() throws IOException {
        Shipment shipment = new Shipment(
                new Shipment.Terms(true, List.of(new SourceRange("id", "topic", 1, 2, 3)), 100, true,
                        new InsertLimits(Quorum.OFF, Duration.ZERO, 4, 5, 6, 0.5)),
                false,
                List.of(new Shipment.Load(new UUID(7, 8), "default.t", List.of(new Shipment.StoredColumn(1, "UInt64")),
                        "view", 9, Optional.of(new BlockHash(10, 11)), 2)));

        assertThat(Shipment.CODEC.decode(Shipment.CODEC.encode(shipment))).isEqualTo(shipment);
        GoldenFile.check("shipment-1.bin", Shipment.CODEC.encode(shipment));
    }

    @Test
    void rowsThatWereMadeBeforeAnAlterAreMatchedByColumnIds() {
        Catalog before = Catalogs
                .after("CREATE TABLE t (n UInt64, gone UInt64, w UInt64) ENGINE = MergeTree ORDER BY tuple()");
        Catalog after = Catalogs.after(before, "ALTER TABLE t DROP COLUMN gone", "ALTER TABLE t RENAME COLUMN n TO m",
                "ALTER TABLE t MODIFY COLUMN w String", "ALTER TABLE t ADD COLUMN gone UInt64 DEFAULT m + 5 FIRST");
        TableEntry table = Catalogs.table(before, "t");
        Schema sent = new Schema(Stream.of("n", "gone", "w").map(name -> new Field(name, NumberType.UINT64)).toList());
        Shipment.Load load = new Shipment.Load(table.uuid(), "t", Shipment.StoredColumn.of(table, sent), "", 0,
                Optional.empty(), 2);

        Block rows = new ShipmentIntake(null,
                new ServerDefaults(TableFixture.CONTEXTS, TableFixture.ZONE, null, Path.of("")), null)
                .rowsFor(new TableFixture(after).live(Catalogs.table(after, "t")), load,
                        List.of(List.of(column(1), column(2), column(3)), List.of(column(10), column(20), column(30))));

        assertThat(rows.schema().fields()).extracting(field -> field.name() + " " + field.type().text())
                .containsExactly("gone UInt64", "m UInt64", "w String");
        assertThat(List.of(value(rows, "gone", 0), value(rows, "gone", 1), value(rows, "m", 1))).containsExactly(6L,
                15L, 10L);
    }
}
