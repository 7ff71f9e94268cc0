package io.millrace.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.server.wire.ResponseChannel;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class AnswerBodyTest {
    private static final byte[] WORD = "word\n".getBytes(StandardCharsets.UTF_8);

    @TempDir
    private Path spill;

    private final EmbeddedChannel socket = new EmbeddedChannel();

    private AnswerBody body(boolean isHead) {
        AnswerBody.Head head = streaming -> {
            HttpResponse response = isHead
                    ? new HeadOnlyResponse(HttpResponseStatus.OK)
                    : new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
            response.headers().set("X-Streaming", streaming);
            return response;
        };
        return new AnswerBody(new ResponseChannel(socket, Duration.ofSeconds(1)), head, true, isHead, 1 << 20, spill);
    }

    private List<Object> sent() {
        List<Object> messages = new ArrayList<>();
        for (Object message = socket.readOutbound(); message != null; message = socket.readOutbound()) {
            messages.add(message);
        }
        return messages;
    }

    private static String text(List<Object> messages) {
        StringBuilder text = new StringBuilder();
        for (Object message : messages) {
            if (message instanceof HttpContent content) {
                text.append(content.content().toString(StandardCharsets.UTF_8));
                content.release();
            }
        }
        return text.toString();
    }

    private static void write(AnswerBody body, int words) throws IOException {
        for (int i = 0; i < words; i++) {
            body.write(WORD, 0, WORD.length);
        }
    }

    @Test
    void aSmallAnswerIsOneMessage() throws IOException {
        for (int words : new int[] {0, 1, (1 << 16) / WORD.length}) {
            AnswerBody body = body(false);
            write(body, words);
            body.complete();
            body.release();
            List<Object> messages = sent();
            assertThat(messages).singleElement().isInstanceOfSatisfying(FullHttpResponse.class, answer -> {
                assertThat(answer.headers().get(HttpHeaderNames.CONTENT_LENGTH)).isEqualTo("" + words * WORD.length);
                assertThat(answer.headers().get("X-Streaming")).isEqualTo("false");
            });
            assertThat(text(messages)).isEqualTo("word\n".repeat(words));
        }
    }

    @Test
    void aLongerOneThatIsHeldBackHasItsLengthAndSeveralMessages() throws IOException {
        AnswerBody body = body(false);
        write(body, 100_000);
        body.complete();
        List<Object> messages = sent();
        assertThat(messages.getFirst()).isInstanceOfSatisfying(HttpResponse.class,
                head -> assertThat(head.headers().get(HttpHeaderNames.CONTENT_LENGTH)).isEqualTo("500000"));
        assertThat(messages).hasSizeGreaterThan(3);
        assertThat(messages.getLast()).isSameAs(LastHttpContent.EMPTY_LAST_CONTENT);
        assertThat(text(messages)).isEqualTo("word\n".repeat(100_000));
    }

    @Test
    void oneThatWaitsForItsEndComesFromItsFile() throws IOException {
        AnswerBody body = body(false);
        body.waitForEnd();
        write(body, 400_000);
        body.complete();
        body.release();
        List<Object> messages = sent();
        assertThat(messages.getFirst()).isInstanceOf(HttpResponse.class).isNotInstanceOf(FullHttpResponse.class);
        assertThat(text(messages)).isEqualTo("word\n".repeat(400_000));
        assertThat(spill).isEmptyDirectory();
    }

    @Test
    void aHeadHasTheLengthAndNoBytes() throws IOException {
        AnswerBody body = body(true);
        write(body, 3);
        body.complete();
        List<Object> messages = sent();
        assertThat(messages.getFirst()).isInstanceOfSatisfying(HeadOnlyResponse.class,
                head -> assertThat(head.headers().get(HttpHeaderNames.CONTENT_LENGTH)).isEqualTo("15"));
        assertThat(text(messages)).isEmpty();
    }
}
