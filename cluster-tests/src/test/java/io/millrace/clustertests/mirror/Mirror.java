package io.millrace.clustertests.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.process.Testbed;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** A mirrored database, as its user deals with it. */
record Mirror(MirrorComparison comparison, Predicate<String> isCompared) {
    static final Duration TIMEOUT = Duration.ofSeconds(Long.getLong("mirrors.timeoutSeconds", 300));

    /** With the manual's command. */
    static void create(Testbed testbed, String topics, String... options) throws IOException, InterruptedException {
        assertThat(testbed.run(Programs.TIMEOUT,
                testbed.atNode(0,
                        Stream.concat(Stream.of("pipe", testbed.bootstrap(), topics, "--create", "--wait", "0"),
                                Stream.of(options))
                                .toArray(String[]::new))))
                .contains("Created");
    }

    /**
     * Gives the answers that are asked for, and waits until all tables equal their sources without a dead letter.
     *
     * @param answers by table. Any other question is left open
     */
    void awaitEqual(String when, Map<String, String> answers) throws InterruptedException {
        Await.nothingWrong(comparison.database() + " equals its source " + when, TIMEOUT, () -> {
            answer(answers);
            List<List<String>> busy = comparison.sql()
                    .rows("SELECT table, topic, state, snapshot, lag_messages, dead_letters_waiting, question, answers, error FROM "
                            + comparison.database()
                            + "._status WHERE state != 'running' OR lag_messages > 0 OR question != ''"
                            + " OR dead_letters_waiting > 0 OR snapshot = 'running'")
                    .stream()
                    .filter(row -> isCompared.test(row.getFirst()))
                    .toList();
            if (busy.stream().anyMatch(row -> row.get(2).matches("starting|changing"))) {
                return Optional.of(busy.toString());
            }
            Map<String, String> differences = comparison.differences(isCompared);
            return Optional.of(differences + " " + busy).filter(_ -> !differences.isEmpty() || !busy.isEmpty());
        });
    }

    /** It removes what a snapshot lacks, too. */
    void answer(Map<String, String> answers) throws IOException, InterruptedException {
        for (List<String> offer : comparison.sql()
                .rows("SELECT table, hex(arrayJoin(answers)) FROM " + comparison.database()
                        + "._status")) {
            String statement = new String(HexFormat.of().parseHex(offer.getLast()), StandardCharsets.UTF_8);
            if (statement.startsWith("SYSTEM PRUNE")
                    || statement.endsWith(" '" + answers.get(offer.getFirst()) + "'")) {
                var _ = comparison.sql().run(statement);
            }
        }
    }
}
