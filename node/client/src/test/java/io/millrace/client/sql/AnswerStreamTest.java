package io.millrace.client.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.Flow.Subscription;
import org.junit.jupiter.api.Test;

final class AnswerStreamTest {
    private final AnswerStream stream = new AnswerStream();
    private final Asked asked = new Asked();

    /** What the stream wants of the connection. */
    private static final class Asked implements Subscription {
        private long count;
        private boolean isCancelled;

        @Override
        public void request(long more) {
            count += more;
        }

        @Override
        public void cancel() {
            isCancelled = true;
        }
    }

    private static List<ByteBuffer> bytes(String... texts) {
        return List.of(texts).stream().map(text -> ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8))).toList();
    }

    private String read(int count) throws IOException {
        return new String(stream.readNBytes(count), StandardCharsets.UTF_8);
    }

    @Test
    void givesAllThatCameBeforeTheConnectionBroke() throws IOException {
        stream.onSubscribe(asked);
        stream.onNext(bytes("rows", "", "a failure"));
        stream.onError(new EOFException("too early"));
        assertThat(read(4)).isEqualTo("rows");
        assertThat(read(9)).isEqualTo("a failure");
        for (int i = 0; i < 2; i++) {
            assertThatThrownBy(() -> read(1)).isInstanceOf(IOException.class)
                    .hasMessage("too early")
                    .hasCauseInstanceOf(EOFException.class);
        }
    }

    @Test
    void asksForMoreWhenItHasTakenWhatCame() throws IOException {
        stream.onSubscribe(asked);
        assertThat(asked.count).isEqualTo(1);
        stream.onNext(bytes("ab"));
        assertThat(asked.count).isEqualTo(1);
        assertThat(stream.read()).isEqualTo('a');
        assertThat(asked.count).isEqualTo(2);
        stream.onComplete();
        assertThat(stream.read(new byte[0], 0, 0)).isZero();
        assertThat(stream.read()).isEqualTo('b');
        assertThat(stream.read()).isEqualTo(-1);
        assertThat(stream.read()).isEqualTo(-1);
        assertThat(asked.count).isEqualTo(2);
    }

    @Test
    void closedItGivesTheConnectionUpAndReadsNoMore() {
        stream.onSubscribe(asked);
        stream.onNext(bytes("a"));
        stream.close();
        stream.close();
        assertThat(asked.isCancelled).isTrue();
        assertThatThrownBy(stream::read).isInstanceOf(IOException.class).hasMessageContaining("closed");
    }

    @Test
    void closedBeforeTheAnswerComesItTakesNone() {
        stream.close();
        stream.onSubscribe(asked);
        assertThat(asked.isCancelled).isTrue();
        assertThat(asked.count).isZero();
    }

    @Test
    void anInterruptEndsTheWaitAndIsKept() {
        stream.onSubscribe(asked);
        Thread.currentThread().interrupt();
        assertThatThrownBy(stream::read).isInstanceOf(IOException.class).hasMessageContaining("interrupted");
        assertThat(Thread.interrupted()).isTrue();
        assertThat(asked.isCancelled).isTrue();
    }
}
