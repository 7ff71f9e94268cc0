package io.millrace.formats.infer;

import io.millrace.formats.columnar.InputSection;
import io.millrace.formats.input.DecoderUnavailableException;
import io.millrace.formats.input.StreamDecoder;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.type.Schema;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the columns of data in a known format. Stateless.
 *
 * <p>All methods throw {@link UserException}: CANNOT_EXTRACT_TABLE_STRUCTURE (636) if the data do not tell their columns, UNKNOWN_FORMAT
 * (73), or BAD_ARGUMENTS (36) for bad hints and for a format that never tells them.
 */
public final class SchemaInference {
    private static final int FIRST_READ_BYTES = 1 << 20;
    private static final int GROWTH = 4;

    private SchemaInference() {}

    /** Whether {@link #ofFile} takes the format. */
    public static boolean isColumnar(String format) {
        return ColumnarSampler.takes(format);
    }

    /** For Parquet, ORC and Arrow of any size: reads only the schema. */
    public static Schema ofFile(String format, FormatSettings settings, InputSection file) {
        return schema(format, sampleFile(format, settings, file));
    }

    static FoundColumns sampleFile(String format, FormatSettings settings, InputSection file) {
        try {
            return ColumnarSampler.sample(format, settings, file);
        } catch (UserException e) {
            throw failure(format, e.getMessage(), e);
        }
    }

    static Schema schema(String format, FoundColumns found) {
        try {
            return found.schema();
        } catch (UserException e) {
            throw failure(format, e.getMessage(), e);
        }
    }

    /** Reads as much of the stream as it needs, and some more. Does not close it. */
    public static Schema ofStream(String format, FormatSettings settings, InputStream stream) throws IOException {
        return schema(format, sampleStream(format, settings, stream));
    }

    static FoundColumns sampleStream(String format, FormatSettings settings, InputStream stream) throws IOException {
        Samplers.Sampler sampler = sampler(format, settings);
        int maxBytes = StreamDecoder.Limits.DEFAULT.rowSizeBytes()
                + (int) Math.min(1 << 30,
                        settings.number(FormatSetting.INPUT_FORMAT_MAX_BYTES_TO_READ_FOR_SCHEMA_INFERENCE));
        byte[] head = new byte[0];
        int failedAt = -1;
        for (int wanted = FIRST_READ_BYTES;; wanted = (int) Math.min((long) wanted * GROWTH, maxBytes)) {
            Allowance.ask(2L * (wanted - head.length)); // read, and then copied
            head = extended(head, stream.readNBytes(wanted - head.length));
            boolean isWhole = head.length < wanted;
            Sample in = new Sample(head, 0, head.length);
            // What reaches the end of the head may be cut off. A failure is real when more bytes do not move it.
            try {
                FoundColumns found = sampler.sample(in, settings, "");
                if (isWhole || !in.isAtEnd()) {
                    return found;
                }
            } catch (ParseFailure e) {
                if (isWhole || (e.position() == failedAt && !e.isCutOff())) {
                    throw failure(format, e, in);
                }
                failedAt = e.position();
            } catch (UserException e) {
                if (isWhole || !in.isAtEnd()) {
                    throw failure(format, e, in);
                }
            } catch (DecoderUnavailableException e) {
                throw e.toUser("the data");
            }
            if (wanted >= maxBytes) {
                throw failure(format, "The first " + wanted + " bytes do not hold enough whole rows", null);
            }
        }
    }

    private static byte[] extended(byte[] head, byte[] more) {
        byte[] all = Arrays.copyOf(head, head.length + more.length);
        System.arraycopy(more, 0, all, head.length, more.length);
        return all;
    }

    /** For data that are all in memory. */
    public static Schema ofBytes(String format, FormatSettings settings, byte[] bytes, int from, int endExclusive) {
        Samplers.Sampler sampler = sampler(format, settings);
        Sample in = new Sample(bytes, from, endExclusive);
        try {
            return sampler.sample(in, settings, "").schema();
        } catch (ParseFailure | UserException e) {
            throw failure(format, e, in);
        } catch (DecoderUnavailableException e) {
            throw e.toUser("the data");
        }
    }

    /**
     * Messages that are broken, or do not fit most others, are left out.
     *
     * @param messages null stands for a tombstone
     * @throws DecoderUnavailableException the schema registry is unreachable
     */
    public static Schema ofMessages(String format, FormatSettings settings, String topic,
            List<? extends byte @Nullable []> messages) {
        MessageInference inference = new MessageInference(sampler(format, settings), settings, topic, messages);
        try {
            return inference.infer();
        } catch (UserException e) {
            throw failure(format, e.getMessage(), e);
        }
    }

    private static Samplers.Sampler sampler(String format, FormatSettings settings) {
        FoundColumns.hints(settings); // bad hints are not the fault of the data
        return Samplers.of(format);
    }

    private static UserException failure(String format, RuntimeException cause, Sample in) {
        boolean isOfRow = in.rowCount > 0 && !(cause instanceof UserException user
                && user.code() == ErrorCode.EMPTY_DATA_PASSED);
        return failure(format, cause.getMessage() + (isOfRow ? " (at row " + (in.rowCount + 1) + ")" : ""), cause);
    }

    static UserException failure(String format, @Nullable String reason, @Nullable RuntimeException cause) {
        if (cause instanceof UserException user && user.isOfStatement()) {
            return user;
        }
        String message = "The columns cannot be inferred from the data in the format " + format + ". " + reason
                + ". Check the format, give the structure, or give the types of some columns in schema_inference_hints";
        return cause == null ? new UserException(ErrorCode.CANNOT_EXTRACT_TABLE_STRUCTURE, message)
                : new UserException(ErrorCode.CANNOT_EXTRACT_TABLE_STRUCTURE, message, cause);
    }
}
