package io.millrace.server.tcp;

import io.millrace.formats.output.NativeEncoder;
import io.millrace.server.wire.NativeFrames;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.values.column.Column;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Block;
import io.millrace.values.type.Schema;
import java.time.ZoneId;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Makes the packets that carry a block. Immutable.
 *
 * @param packing empty for blocks without frames
 */
record BlockPackets(int revision, FormatSettings settings, Optional<NativeFrames.Packing> packing, int zstdLevel) {
    private static final int MAX_ZSTD_LEVEL = 22;

    /** As the settings of a statement say. */
    static BlockPackets forStatement(int revision, boolean isCompressed, ZoneId zone, SettingValues settings) {
        String method = settings.get(QuerySettings.NETWORK_COMPRESSION_METHOD);
        NativeFrames.Packing packing = switch (method.toUpperCase(Locale.ROOT)) {
            case "LZ4", "LZ4HC" -> NativeFrames.Packing.LZ4;
            case "ZSTD" -> NativeFrames.Packing.ZSTD;
            case "NONE" -> NativeFrames.Packing.NONE;
            default -> throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "Setting network_compression_method is '" + method + "', but must be NONE, ZSTD, LZ4 or LZ4HC");
        };
        long level = settings.get(QuerySettings.NETWORK_ZSTD_COMPRESSION_LEVEL);
        return new BlockPackets(revision, settings.formats(FormatSettings.defaults(zone)),
                isCompressed ? Optional.of(packing) : Optional.empty(), Math.clamp(level, 1, MAX_ZSTD_LEVEL));
    }

    /** Names and types, without rows. */
    ByteSink header(Schema schema) {
        return of(ServerPackets.DATA, new Block(schema,
                schema.fields().stream().<Column> map(field -> field.type().newBuilder(0).build()).toList(), 0));
    }

    ByteSink endMark() {
        return header(new Schema(List.of()));
    }

    ByteSink of(int kind, Block block) {
        ByteSink out = ServerPackets.of(kind);
        ServerPackets.putText("", out); // no table name
        ByteSink plain = packing.isEmpty() ? out : new ByteSink(0);
        new NativeEncoder(block.schema(), settings, revision).writeWhole(block, plain);
        packing.ifPresent(method -> NativeFrames.pack(plain.array(), plain.length(), method, zstdLevel, out));
        return out;
    }
}
