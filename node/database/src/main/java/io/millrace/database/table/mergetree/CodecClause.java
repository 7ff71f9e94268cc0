package io.millrace.database.table.mergetree;

import io.millrace.sql.settings.Settings;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Literal;
import io.millrace.storage.part.ColumnCodec;
import io.millrace.storage.part.ColumnCodec.Compression;
import io.millrace.storage.part.ColumnCodec.Transform;
import java.math.BigInteger;
import java.util.List;
import java.util.Locale;

/** What CODEC(...) means for parts. Refuses nothing: stored definitions may have any arguments. Pure. */
public final class CodecClause {
    private CodecClause() {}

    /** Of several transforms the first counts, of several compressions the last. */
    public static ColumnCodec meaning(List<Expression> codecs) {
        Transform transform = Transform.NONE;
        ColumnCodec compression = ColumnCodec.DEFAULT;
        for (Expression codec : codecs) {
            String name = (codec instanceof Expression.FunctionCall call ? call.name() : Settings.text(codec))
                    .toUpperCase(Locale.ROOT);
            if (transform == Transform.NONE) {
                transform = transform(name);
            }
            compression = switch (name) {
                case "NONE" -> new ColumnCodec(Transform.NONE, Compression.NONE, 0);
                case "LZ4" -> ColumnCodec.LZ4;
                case "LZ4HC" -> new ColumnCodec(Transform.NONE, Compression.LZ4HC, level(codec, 9, 12));
                case "ZSTD", "ZSTD_QAT" -> new ColumnCodec(Transform.NONE, Compression.ZSTD, level(codec, 1, 22));
                default -> compression;
            };
        }
        return new ColumnCodec(transform, compression.compression(), compression.level());
    }

    private static Transform transform(String name) {
        return switch (name) {
            case "T64" -> Transform.TRANSPOSE;
            case "DELTA" -> Transform.DELTA;
            case "DOUBLEDELTA" -> Transform.DOUBLE_DELTA;
            case "GORILLA", "FPC" -> Transform.XOR;
            default -> Transform.NONE;
        };
    }

    private static int level(Expression codec, int usual, int highest) {
        return codec instanceof Expression.FunctionCall call && !call.arguments().isEmpty()
                && call.arguments().getFirst() instanceof Literal.IntegerLiteral(BigInteger level) && level.signum() > 0
                        ? level.min(BigInteger.valueOf(highest)).intValue()
                        : usual;
    }
}
