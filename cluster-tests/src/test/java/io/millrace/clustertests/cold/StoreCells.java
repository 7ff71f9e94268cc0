package io.millrace.clustertests.cold;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.millrace.clustertests.fault.S3Proxy;
import io.millrace.clustertests.fault.S3Proxy.Fate;
import io.millrace.clustertests.fault.S3Proxy.Request;
import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.process.Node;
import io.millrace.clustertests.series.SeriesCell;
import io.millrace.clustertests.sql.SqlException;
import io.millrace.storage.s3.SeaweedFs;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;

/** S3 is away, refuses requests or answers late. */
final class StoreCells {
    private static final int S3_ERROR = 499;
    private static final String COLD_QUERY = "SELECT sum(CRC32(body)) FROM events WHERE shelf IN ('cold', 'bulk')";
    private static final String HOT_QUERY = "SELECT sum(CRC32(body)) FROM events WHERE " + ColdRig.HOT;

    private StoreCells() {}

    static List<SeriesCell<ColdRig>> all() {
        return List.of(
                new SeriesCell<>("A1.reset", "all connections to S3 are reset",
                        rig -> away(rig, rig.nodes(), Fate.RESET)),
                new SeriesCell<>("A1.silent", "S3 is silent, and then applies all that has waited",
                        rig -> away(rig, rig.nodes(), Fate.HOLD)),
                new SeriesCell<>("A1.one", "one node is cut off from S3",
                        rig -> away(rig, List.of(rig.nodes().getLast()), Fate.RESET)),
                new SeriesCell<>("A2", "S3 refuses a fifth of the requests with 503 SlowDown",
                        rig -> troubled(rig, share(rig, 0.2), Fate.THROTTLE)),
                new SeriesCell<>("A3.slow", "each reply of S3 comes a second late",
                        rig -> troubled(rig, _ -> true, Fate.DELAY)),
                new SeriesCell<>("A3.lost", "S3 applies all requests, and a fifth of the replies are lost",
                        rig -> troubled(rig, share(rig, 0.2), Fate.LOSE_REPLY)),
                new SeriesCell<>("A4", "the PUT of a part is applied after its retry, when its object was deleted",
                        StoreCells::latePart));
    }

    private static Predicate<Request> share(ColdRig rig, double share) {
        Random random = new Random(rig.seed());
        return _ -> random.nextDouble() < share;
    }

    /**
     * A replica that has neither the tail of a cold part nor its source fails a cold query with another error. A real quiet time lets it
     * fetch the source first. These nodes have none, so moves are stopped until it has.
     */
    private static void away(ColdRig rig, List<Node> cutOff, Fate fate) throws Exception {
        BulkPart.insert(cutOff.getFirst().sql()); // the stream's first parts are so small that their tails have all rows
        for (Node node : rig.nodes()) {
            BulkPart.awaitCold(node);
        }
        rig.runEverywhere("SYSTEM STOP MOVES");
        rig.awaitIngestion();
        rig.pauseStream();
        rig.awaitFetched();
        cutOff.forEach(node -> rig.proxy(node).treat(_ -> true, fate));
        if (cutOff.size() == 1) {
            Node other = rig.other(cutOff.getFirst());
            other.sql().run("SYSTEM START MOVES");
            rig.awaitMoved(other);
            other.sql().run("SYSTEM STOP MOVES");
        } else {
            rig.runEverywhere("SYSTEM START MOVES");
        }
        rig.resumeStream();
        for (Node node : cutOff) {
            node.sql().run("SYSTEM DROP FILESYSTEM CACHE");
            assertThatExceptionOfType(SqlException.class).as("a cold query on " + node)
                    .isThrownBy(() -> node.sql().run(COLD_QUERY))
                    .satisfies(failure -> assertThat(failure.code()).as(failure.getMessage()).isEqualTo(S3_ERROR));
            assertThat(rig.proxy(node).hits()).isNotEmpty();
            rig.fired();
        }
        for (int round = 0; round < 2; round++) {
            rig.awaitIngestion();
            for (Node node : rig.nodes()) {
                assertThat(node.sql().number(HOT_QUERY)).isPositive();
            }
        }
        rig.heal();
        BulkPart.checkAndDrop(rig.nodes());
    }

    /** All work must go on while the trouble lasts, and no query may fail. */
    private static void troubled(ColdRig rig, Predicate<Request> aim, Fate fate) throws Exception {
        rig.treat(aim, fate);
        for (Node node : rig.nodes()) {
            rig.awaitIngestion();
            rig.awaitNewColdPart(node);
            node.sql().run("SYSTEM DROP FILESYSTEM CACHE");
            assertThat(node.sql().within(ColdRig.TIMEOUT).number(COLD_QUERY)).isPositive();
            rig.flushLake(node);
        }
        for (Node node : rig.nodes()) {
            assertThat(rig.proxy(node).hits()).as("requests of " + node + " that were hit").isNotEmpty();
            rig.fired();
        }
    }

    /** The node repeats the PUT. The first one is applied when the part has lived its life, and its object must be deleted again. */
    private static void latePart(ColdRig rig) throws Exception {
        rig.treat(S3Proxy.first(request -> request.isPut() && request.target().endsWith(".sst")), Fate.RESET);
        S3Proxy proxy = rig.proxy(rig.awaitHit());
        Request put = proxy.hits().getFirst();
        String key = put.target().substring(SeaweedFs.BUCKET.length() + 2);
        Await.until(key + " is written", ColdRig.TIMEOUT, () -> rig.bucket().objects().contains(key));
        // A merge or a drop takes the part.
        Await.until(key + " is deleted", ColdRig.TIMEOUT, () -> !rig.bucket().objects().contains(key));
        assertThat(proxy.deliver(put)).as("the status of the late PUT").isEqualTo(200);
        rig.fired();
    }
}
