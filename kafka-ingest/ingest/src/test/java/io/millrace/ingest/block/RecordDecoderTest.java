package io.millrace.ingest.block;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.formats.input.BlockBuilder;
import io.millrace.formats.input.RowDecoder;
import io.millrace.formats.unknown.UnknownFields;
import io.millrace.ingest.fetch.Message;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ChangedTimes;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.number.NumberType;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Test;

final class RecordDecoderTest {
    private static final Schema COLUMNS = new Schema(List.of(new Field("n", NumberType.UINT8)));
    private static final Message MESSAGE = Message
            .of(new ConsumerRecord<ByteBuffer, ByteBuffer>("t", 0, 0, null, ByteBuffer.allocate(1)));

    /** Fails after its first row. */
    private record FailingDecoder(Throwable failure) implements RowDecoder {
        @Override
        public int decode(byte[] source, int from, int length, BlockBuilder target) {
            target.column(0).appendDefault();
            if (failure instanceof Error error) {
                throw error;
            }
            throw (RuntimeException) failure;
        }

        @Override
        public void resetErrors() {}

        @Override
        public long skippedRowCount() {
            return 0;
        }
    }

    private static RecordDecoder decoderWith(Throwable failure) {
        return new RecordDecoder(new FailingDecoder(failure), 0, List.of(), new ChangedTimes(), new UnknownFields());
    }

    private static void assertBroken(Error failure, ErrorCode code) {
        BlockBuilder rows = new BlockBuilder(COLUMNS, 1);
        assertThatThrownBy(() -> decoderWith(failure).decode("t", MESSAGE, rows))
                .isInstanceOfSatisfying(UserException.class, e -> assertThat(e.code()).isEqualTo(code));
        assertThat(rows.rowCount()).isZero();
    }

    @Test
    void aMessageThatOverflowsTheStackIsBroken() {
        assertBroken(new StackOverflowError(), ErrorCode.TOO_DEEP_RECURSION);
    }

    @Test
    void aMessageThatDoesNotFitIntoAHeapWithRoomIsBroken() {
        assertBroken(new OutOfMemoryError("Java heap space"), ErrorCode.MEMORY_LIMIT_EXCEEDED);
    }

    @Test
    void onlyAnErrorOfTheMessageBecomesAnErrorRow() {
        assertThat(errorRowsOf(new OutOfMemoryError("Java heap space"))).isOne();
        UserException limit = new UserException(ErrorCode.MEMORY_LIMIT_EXCEEDED, "of the statement");
        assertThatThrownBy(() -> errorRowsOf(limit)).isSameAs(limit);
    }

    private static int errorRowsOf(Throwable failure) {
        return new MessageRows(decoderWith(failure), COLUMNS, Set.of(), "queue", true).add("t", 0, MESSAGE);
    }
}
