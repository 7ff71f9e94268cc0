package io.millrace.clustertests.hosts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.millrace.clustertests.folder.EditedFolder;
import io.millrace.clustertests.mirror.Bank;
import io.millrace.clustertests.process.ChildProcess;
import io.millrace.clustertests.process.Usage;
import io.millrace.clustertests.report.Report;
import io.millrace.storage.s3.SeaweedFs;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * The command {@code cluster-tests/run host-soak}. Three hosts whose nodes run ZooKeeper meet one fault after the other. Beside the recorded
 * load they keep a {@link Bank}, and each fault meets an {@code apply} of a random edit. After every few faults all of it is compared.
 */
@Tag("slow")
final class HostSoakIT {
    private static final int MINUTES = Integer.getInteger("hostSoak.minutes", 2);
    private static final long SEED = Long.getLong("hostSoak.seed", 1);
    private static final String ONLY = System.getProperty("hostSoak.only", ".");
    private static final int FAULTS_PER_ROUND = 5;
    private static final Duration FOLDER_PAUSE = Duration.ofMillis(700);
    private static final Duration APPLY_TIMEOUT = Duration.ofMinutes(5);
    /** The fault begins up to so long after the command, which needs a few seconds to start and to plan. */
    private static final int LONGEST_HEAD_START_MS = 8_000;
    private static final int MAX_THREADS = 200;
    private static final int MAX_FILES = 1_500;

    private final Random random = new Random(SEED);
    private final List<HostFault> deck = new ArrayList<>();

    @Test
    @Timeout(value = 7, unit = TimeUnit.DAYS)
    void everyAnswerAndEveryTargetIsRight() throws Exception {
        Optional<String> obstacle = HostSite.obstacle();
        assumeTrue(obstacle.isEmpty(), () -> obstacle.orElseThrow());
        Report report = new Report("host-soak-seed-" + SEED);
        try (HostSite site = new HostSite("host-soak"); SeaweedFs s3 = new SeaweedFs(site.directory().resolve("s3"))) {
            site.start(true);
            site.admin().createTopics(List.of(new NewTopic(EditedFolder.TOPIC, 4, (short) Host.COUNT))).all().get();
            try (Bank bank = new Bank(site, s3, SEED);
                    EditedFolder folder = new EditedFolder(site, random, FOLDER_PAUSE)) {
                Instant end = Instant.now().plus(Duration.ofMinutes(MINUTES));
                do {
                    site.replaceLoad();
                    runRound(site, bank, folder, end, report);
                } while (Instant.now().isBefore(end));
            }
        }
    }

    private void runRound(HostSite site, Bank bank, EditedFolder folder, Instant end, Report report) throws Exception {
        List<String> trials = new ArrayList<>();
        try {
            bank.start();
            folder.startLoad();
            FaultTrial.awaitCalm(site);
            do {
                HostFault fault = nextFault();
                trials.add(fault.title() + " with " + folder.edit());
                System.out.println("soak: " + trials.getLast());
                strikeApply(site, folder, fault);
                bank.requireNoAlarm();
            } while (trials.size() < FAULTS_PER_ROUND && Instant.now().isBefore(end));
            site.load().stopAndJudge();
            String when = "after " + trials;
            long rowCount = folder.stopAndCompare(when) + bank.stopAndCompare(when);
            checkNodes(site);
            report.add(String.join(", ", trials), "hosts", trials.size(), rowCount, "passed");
        } catch (Exception | AssertionError failed) {
            report.add(String.join(", ", trials), "hosts", trials.size(), 0, "FAILED: " + failed);
            throw failed;
        }
    }

    /** Each kind comes once before any comes again. */
    private HostFault nextFault() {
        if (deck.isEmpty()) {
            deck.addAll(HostFault.matching(ONLY));
            Collections.shuffle(deck, random);
        }
        return deck.removeLast();
    }

    /** The command may fail because of the fault, but must not take what it leaves for a change by hand. Afterwards it must succeed. */
    private void strikeApply(HostSite site, EditedFolder folder, HostFault fault) throws Exception {
        ChildProcess apply = folder.startApply(random.nextInt(Host.COUNT));
        Thread.sleep(random.nextInt(LONGEST_HEAD_START_MS));
        FaultTrial.strike(site, fault, random);
        int status = apply.awaitExit(APPLY_TIMEOUT);
        assertThat(apply.tail(200)).doesNotContain("Stop:", "Drift:", "mistake");
        if (status != 0) {
            System.out.println("soak: apply runs again, after: " + apply.tail(3));
            folder.apply();
        }
    }

    /** The exit status does not show a bug that only ended a thread. */
    private static void checkNodes(HostSite site) throws IOException {
        for (Host host : site.hosts) {
            try (Stream<String> log = Files.lines(host.node.output())) {
                assertThat(log.filter(line -> line.contains("failed unexpectedly") || line.contains("internal error")))
                        .as("bugs in " + host.node.output())
                        .isEmpty();
            }
            Usage usage = Usage.of(host.node);
            System.out.println("soak: " + host + " has " + usage);
            assertThat(usage.threads()).as("threads of %s", host).isLessThanOrEqualTo(MAX_THREADS);
            assertThat(usage.files()).as("open files of %s", host).isLessThanOrEqualTo(MAX_FILES);
        }
    }
}
