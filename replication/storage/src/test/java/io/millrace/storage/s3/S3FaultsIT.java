package io.millrace.storage.s3;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.millrace.coordination.egress.Egress;
import io.millrace.storage.object.ObjectWriter;
import io.millrace.storage.object.StoredObject;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.UserException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The answers that S3's documentation allows and a healthy server does not give. */
final class S3FaultsIT {
    private static final byte[] TEXT = "0123456789".getBytes(UTF_8);

    private static final String COMPLETED = "<CompleteMultipartUploadResult><ETag>t</ETag></CompleteMultipartUploadResult>";

    private final Queue<HttpHandler> script = new ConcurrentLinkedQueue<>();
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final List<Headers> headers = new CopyOnWriteArrayList<>();
    private HttpServer server;
    private S3Store store;

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0, "/", exchange -> {
            try (exchange) {
                exchange.getRequestBody().readAllBytes();
                requests.add(exchange.getRequestMethod() + " " + exchange.getRequestURI().getPath()
                        + Optional.ofNullable(exchange.getRequestHeaders().getFirst("Range"))
                                .map(range -> " " + range)
                                .orElse(""));
                headers.add(exchange.getRequestHeaders());
                script.remove().handle(exchange);
            }
        });
        server.start();
        store = open(S3Options.USUAL);
    }

    private S3Store open(S3Options options) {
        return new S3Store(S3Address.parse("http://127.0.0.1:" + server.getAddress().getPort() + "/b/f"),
                new S3Login.Keys("key", "secret", ""), Optional.empty(), options,
                new S3Limits(3, Duration.ofMillis(1), Duration.ofSeconds(30), 6, 1000));
    }

    private void use(S3Options options) {
        store.close();
        store = open(options);
    }

    private List<String> sent(String header) {
        return headers.stream().map(each -> String.valueOf(each.getFirst(header))).toList();
    }

    private void answerPieces() {
        answer(200, "<InitiateMultipartUploadResult><UploadId>u</UploadId></InitiateMultipartUploadResult>");
        answer(200, "");
        answer(200, "");
    }

    private void upload(int length) {
        try (ObjectWriter writer = store.createNew("a", length)) {
            writer.write(ByteBuffer.wrap(TEXT, 0, length));
            writer.commit();
        }
    }

    @AfterEach
    void stop() {
        store.close();
        server.stop(0);
        assertThat(script).as("answers that nobody has asked for").isEmpty();
    }

    private void answer(int status, String body) {
        script.add(exchange -> send(exchange, status, body.length(), body));
    }

    /** In chunks, and so without a length. */
    private void answerRange(String range, String body) {
        script.add(exchange -> {
            exchange.getResponseHeaders().add("ETag", "\"tag\"");
            exchange.getResponseHeaders().add("Content-Range", "bytes " + range);
            exchange.sendResponseHeaders(206, 0);
            exchange.getResponseBody().write(body.getBytes(UTF_8));
        });
    }

    private static String text(Optional<InputStream> found) throws IOException {
        try (InputStream in = found.orElseThrow()) {
            return new String(in.readAllBytes(), UTF_8);
        }
    }

    private void refuse(int status, String code) {
        answer(status, "<Error><Code>" + code + "</Code><Message>No.</Message></Error>");
    }

    private static void send(HttpExchange exchange, int status, int length, String body) throws IOException {
        exchange.getResponseHeaders().add("ETag", "\"tag\"");
        exchange.sendResponseHeaders(status, length == 0 ? -1 : length);
        exchange.getResponseBody().write(body.getBytes(UTF_8));
        exchange.getResponseBody().flush();
    }

    @Test
    void throttlingAndDamageOnTheWayAreRetried() {
        refuse(503, "SlowDown");
        refuse(400, "BadDigest");
        answer(200, "");
        store.put("a", TEXT);
        assertThat(requests).containsExactly("PUT /b/f/a", "PUT /b/f/a", "PUT /b/f/a");
    }

    @Test
    void aCancelledStatementTriesOnlyOnce() {
        refuse(503, "SlowDown");
        try (Allowance statement = Allowance.unlimited()) {
            statement.cancel();
            assertThatThrownBy(() -> statement.during(() -> store.get("a"))).isInstanceOf(UserException.class)
                    .hasMessage("Query was cancelled");
        }
        assertThat(requests).hasSize(1);
    }

    @Test
    void aFullStoreIsNamed() {
        refuse(507, "XMinioStorageFull");
        assertThatThrownBy(() -> store.put("a", TEXT))
                .hasMessageContaining("/b/f/a: S3 answers 507 XMinioStorageFull: No");
    }

    @Test
    void aDownloadGoesOnWhereItBroke() {
        script.add(exchange -> send(exchange, 200, 10, "0123"));
        answerRange("4-9/10", "456789");
        assertThat(store.get("a")).hasValue(TEXT);
        assertThat(requests).containsExactly("GET /b/f/a", "GET /b/f/a bytes=4-9");
    }

    @Test
    void aRangeMayComeInPiecesAndEndWithTheObject() throws IOException {
        answerRange("2-4/10", "234");
        answerRange("5-9/10", "56789");
        assertThat(text(store.open("a", 2, 100))).isEqualTo("23456789");
        assertThat(requests).containsExactly("GET /b/f/a bytes=2-101", "GET /b/f/a bytes=5-9");
    }

    @Test
    void otherBytesThanThoseAskedForAreRefused() {
        answer(200, "0123456789");
        assertThatThrownBy(() -> text(store.open("a", 4, 2))).hasMessageContaining("ignores the range bytes=4-5");

        for (String range : List.of("0-1/10", "4-7/10", "4-3/10", "nonsense")) {
            script.add(exchange -> {
                exchange.getResponseHeaders().add("Content-Range", "bytes " + range);
                send(exchange, 206, 2, "01");
            });
            assertThatThrownBy(() -> text(store.open("a", 4, 2))).hasMessageContaining("answers bytes " + range);
        }

        answer(200, "0123456789");
        assertThatThrownBy(() -> text(store.open("a", 4))).hasMessageContaining("ignores the range bytes=4-");
    }

    @Test
    void aConditionalWriterKnowsItsOwnObjectAfterALostReply() {
        answer(404, "");
        refuse(409, "ConditionalRequestConflict");
        refuse(500, "InternalError");
        refuse(412, "PreconditionFailed");
        answer(200, "0123456789");
        assertThat(store.putIfAbsent("lock", TEXT)).isTrue();
    }

    @Test
    void aCompletionThatFailsInsideA200IsNoCommit() {
        answer(200, "<InitiateMultipartUploadResult><UploadId>u</UploadId></InitiateMultipartUploadResult>");
        answer(200, "");
        answer(200, "");
        refuse(200, "InternalError");
        refuse(404, "NoSuchUpload");
        answer(404, "");
        refuse(404, "NoSuchUpload");
        try (ObjectWriter writer = store.create("a", 10)) {
            writer.write(ByteBuffer.wrap(TEXT));
            assertThatThrownBy(writer::commit).hasMessageContaining("aborted its upload");
        }
    }

    @Test
    void aCompletionThatMeetsAConflictIsNotRepeated() {
        answer(200, "<InitiateMultipartUploadResult><UploadId>u</UploadId></InitiateMultipartUploadResult>");
        answer(200, "");
        answer(200, "");
        refuse(409, "ConditionalRequestConflict");
        answer(404, "");
        answer(204, "");
        try (ObjectWriter writer = store.createNew("a", 10)) {
            writer.write(ByteBuffer.wrap(TEXT));
            assertThatThrownBy(writer::commit).hasMessageContaining("at the same moment");
        }
        assertThat(requests).endsWith("PUT /b/f/a", "POST /b/f/a", "HEAD /b/f/a", "DELETE /b/f/a");
    }

    @Test
    void aKeyThatXmlCannotHoldDoesNotBreakAListing() {
        script.add(exchange -> {
            String keys = exchange.getRequestURI().getQuery().contains("encoding-type=url")
                    ? "<EncodingType>url</EncodingType><Contents><Key>f/a%01+b%2B</Key></Contents>"
                    : "<Contents><Key>f/a&#1; b+</Key></Contents>";
            String page = "<ListBucketResult><IsTruncated>false</IsTruncated>" + keys + "</ListBucketResult>";
            send(exchange, 200, page.length(), page);
        });
        assertThat(store.children("")).containsExactly("a\1 b+");
    }

    @Test
    void aCompletionThatEndsBeforeItsResultIsNoCommit() {
        answer(200, "<InitiateMultipartUploadResult><UploadId>u</UploadId></InitiateMultipartUploadResult>");
        answer(200, "");
        answer(200, "");
        answer(200, "");
        answer(404, "");
        answer(204, "");
        try (ObjectWriter writer = store.create("a", 10)) {
            writer.write(ByteBuffer.wrap(TEXT));
            assertThatThrownBy(writer::commit).hasMessageContaining("has not confirmed");
        }
        assertThat(requests).endsWith("POST /b/f/a", "HEAD /b/f/a", "DELETE /b/f/a");
    }

    @Test
    void anOlderObjectOfTheSameSizeIsNotTakenForAnAbortedUpload() {
        answer(200, "<InitiateMultipartUploadResult><UploadId>u</UploadId></InitiateMultipartUploadResult>");
        answer(200, "");
        answer(200, "");
        refuse(404, "NoSuchUpload");
        script.add(exchange -> {
            exchange.getResponseHeaders().add("Content-Length", "10");
            send(exchange, 200, 0, "");
        });
        refuse(404, "NoSuchUpload");
        try (ObjectWriter writer = store.create("a", 10)) {
            writer.write(ByteBuffer.wrap(TEXT));
            assertThatThrownBy(writer::commit).hasMessageContaining("aborted its upload");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "<html><body>Log in</body></html>",
        "<ListBucketResult><IsTruncated>true</IsTruncated><NextMarker>f/a</NextMarker></ListBucketResult>"})
    void aListingThatIsNotWholeIsAFailure(String body) {
        answer(200, body);
        assertThatThrownBy(() -> store.children("")).hasMessageContaining("Cannot list");
    }

    @Test
    void aKeyThatABatchHasNotDeletedGivesItsError() {
        answer(200, "<DeleteResult><Error><Key>f/b</Key><Code>AccessDenied</Code></Error></DeleteResult>");
        refuse(403, "AccessDenied");
        assertThatThrownBy(() -> store.delete(List.of("a", "b")))
                .hasMessageContaining("/b/f/b: S3 answers 403 AccessDenied");
    }

    @Test
    void aDownloadDoesNotGoOnWithAnotherVersion() {
        script.add(exchange -> send(exchange, 200, 10, "0123"));
        script.add(exchange -> {
            exchange.getResponseHeaders().add("ETag", "\"other\"");
            exchange.getResponseHeaders().add("Content-Range", "bytes 4-9/10");
            send(exchange, 206, 6, "abcdef");
        });
        assertThatThrownBy(() -> store.get("a")).hasMessageContaining("has changed or gone");
    }

    @Test
    void aRedirectIsNotFollowed() {
        script.add(exchange -> {
            exchange.getResponseHeaders()
                    .add("Location", "http://127.0.0.1:" + server.getAddress().getPort() + "/other");
            send(exchange, 307, 0, "");
        });
        assertThatThrownBy(() -> store.get("a")).hasMessageContaining("307");
        assertThat(requests).containsExactly("GET /b/f/a");
    }

    @Test
    void eachRequestThatBeginsAnObjectAsksForItsEncryptionAndAllPay() {
        use(new S3Options(Egress.USUAL, S3Encryption.of(Map.of(S3Encryption.KMS_KEY_HEADER, "k")), true, false, true,
                false));
        answer(200, "");
        answer(200, "");
        answerPieces();
        answer(200, COMPLETED);
        store.put("a", TEXT);
        upload(1);
        upload(10);
        assertThat(sent(S3Encryption.KMS_KEY_HEADER)).containsExactly("k", "k", "k", "null", "null", "null");
        assertThat(sent("x-amz-request-payer")).containsOnly("requester");
        assertThat(sent("Authorization").getFirst()).contains("x-amz-request-payer", S3Encryption.KMS_KEY_HEADER);
    }

    @Test
    void anEncryptionThatIsNotSupportedStopsOnlyWrites() {
        use(S3Options.USUAL.forLake(S3Encryption.unsupported("a customer's key")));
        assertThatThrownBy(() -> store.put("a", TEXT)).hasMessageContaining("a customer's key is not supported");
        assertThatThrownBy(() -> upload(10)).hasMessageContaining("a customer's key is not supported");
        refuse(403, "AccessDenied");
        assertThatThrownBy(() -> store.get("a")).hasMessageContaining("403").hasMessageContaining("requester_pays");
    }

    @Test
    void aStoreThatRefusesConditionsGetsALookUpInstead() {
        answerPieces();
        refuse(501, "NotImplemented");
        answer(404, "");
        answer(200, COMPLETED);
        upload(10);
        answer(404, "");
        answer(404, "");
        answer(200, "");
        assertThat(store.putIfAbsent("lock", TEXT)).isTrue();
        assertThat(sent("If-None-Match")).containsOnlyOnce("*");

        answer(200, "");
        answer(200, "");
        assertThatThrownBy(() -> upload(1)).hasMessageContaining("somebody else has written it");
    }

    @Test
    void aLakeIsNotWrittenWithoutConditions() {
        use(S3Options.USUAL.forLake(S3Encryption.DEFAULT));
        answer(404, "");
        refuse(501, "NotImplemented");
        assertThatThrownBy(() -> store.putIfAbsent("v2", TEXT))
                .hasMessageContaining("needs a store with If-None-Match");
    }

    @Test
    void anUploadThatIsCheckedMustBeThere() {
        use(S3Options.USUAL.checkingUploads());
        answer(200, "");
        answer(404, "");
        assertThatThrownBy(() -> upload(1)).hasMessageContaining("does not show them");
    }

    @Test
    void anotherTagFailsAReadUnlessTagsAreIgnored() {
        StoredObject listed = new StoredObject("a", 10, 0, "older");
        answerRange("0-1/10", "01");
        assertThatThrownBy(() -> store.readUnchanged(listed, 0, 2)).hasMessageContaining("has changed");
        use(S3Options.USUAL.ignoringTags());
        answerRange("0-1/10", "01");
        assertThat(store.readUnchanged(listed, 0, 2)).asString().isEqualTo("01");
    }

    @Test
    void uploadsAreFoundAtAStoreThatListsThemOnlyForTheWholeBucket() {
        for (int i = 0; i < 2; i++) {
            script.add(exchange -> {
                String page = "<ListMultipartUploadsResult>"
                        + (exchange.getRequestURI().getQuery().contains("prefix=f") ? ""
                                : "<Upload><Key>f/x/a</Key></Upload><Upload><Key>g/x/b</Key></Upload>")
                        + "</ListMultipartUploadsResult>";
                send(exchange, 200, page.length(), page);
            });
        }
        assertThat(store.unfinished("x/")).containsExactly("x/a");
    }
}
