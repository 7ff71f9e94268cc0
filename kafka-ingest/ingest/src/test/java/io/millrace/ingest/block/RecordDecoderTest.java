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
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Test;

final class RecordDecoderTest {
    /** Fails after its first row. */
    private record FailingDecoder(Error failure) implements RowDecoder {
        @Override
        public int decode(byte[] source, int from, int length, BlockBuilder target) {
            target.column(0).appendDefault();
            throw failure;
        }

        @Override
        public void resetErrors() {}

        @Override
        public long skippedRowCount() {
            return 0;
        }
    }

    private static void assertBroken(Error failure, ErrorCode code) {
        BlockBuilder rows = new BlockBuilder(new Schema(List.of(new Field("n", NumberType.UINT8))), 1);
        Message message = Message
                .of(new ConsumerRecord<ByteBuffer, ByteBuffer>("t", 0, 0, null, ByteBuffer.allocate(1)));
        assertThatThrownBy(() -> new RecordDecoder(new FailingDecoder(failure), 0, List.of(), new ChangedTimes(),
                new UnknownFields()).decode("t", message, rows))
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
}
