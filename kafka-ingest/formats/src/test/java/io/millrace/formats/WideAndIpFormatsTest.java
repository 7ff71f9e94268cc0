package io.millrace.formats;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.formats.input.BlockBuilder;
import io.millrace.formats.input.InputFormats;
import io.millrace.values.type.Schema;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

final class WideAndIpFormatsTest {
    /** The bytes are from ClickHouse 26.7. Millrace writes no dictionaries, so reading its own output does not show this. */
    @Test
    void readsNativeDictionaries() {
        byte[] bytes = HexFormat.of()
                .parseHex(
                        "03020161144c6f7743617264696e616c6974792849507634290100000000000000000600000000000003000000000000"
                                + "000000000001000000020000000200000000000000010201621e4c6f7743617264696e616c697479284e756c6c61626c"
                                + "652849507636292901000000000000000006000000000000030000000000000000000000000000000000000000000000"
                                + "0000000000000000000000000000000000000000000000000000000000000001020000000000000002000163164c6f77"
                                + "43617264696e616c69747928496e74313238290100000000000000000600000000000002000000000000000000000000"
                                + "0000000000000000000000ffffffffffffffffffffffffffffffff02000000000000000100");
        Schema schema = Golden
                .schema("a LowCardinality(IPv4), b LowCardinality(Nullable(IPv6)), c LowCardinality(Int128)");
        BlockBuilder to = new BlockBuilder(schema, 2);
        InputFormats.decoder("Native", schema, Golden.DEFAULTS).decode(bytes, 0, bytes.length, to);
        assertThat(Golden.tsv(to.build())).isEqualTo("0.0.0.1\t::1\t-1\n0.0.0.2\t\\N\t0\n");
    }
}
