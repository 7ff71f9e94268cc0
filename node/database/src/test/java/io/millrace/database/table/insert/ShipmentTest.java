package io.millrace.database.table.insert;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.log.BlockHash;
import io.millrace.coordination.log.SourceRange;
import io.millrace.database.table.mergetree.InsertLimits;
import io.millrace.storage.part.GoldenFile;
import io.millrace.storage.quorum.Quorum;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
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

        assertThat(Shipment.decode(shipment.encode())).isEqualTo(shipment);
        GoldenFile.check("shipment-1.bin", shipment.encode());
    }
}
