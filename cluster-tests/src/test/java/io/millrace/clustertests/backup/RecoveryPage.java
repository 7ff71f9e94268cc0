package io.millrace.clustertests.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.process.ChildProcess;
import io.millrace.clustertests.series.LostZooKeeper;
import io.millrace.clustertests.series.SeriesCell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;

/** Follows {@code docs/operate/recovery.md}: before each section it causes that loss, and then runs the section's commands as written. */
final class RecoveryPage {
    static final SeriesCell<BackupRig> CELL = new SeriesCell<>("C7",
            "the losses of the manual's page, and its commands",
            rig -> new RecoveryPage(rig).follow());

    private static final Path PAGE = Path.of(System.getProperty("basedir", "."), "../docs/operate/recovery.md");
    private static final Pattern BLOCK = Pattern.compile("(?ms)^ *```(sql|sh)\n(.*?)^ *```$");
    private static final String GROUP = "changes";
    private static final String ADMIN = "millrace admin ";

    private final BackupRig rig;
    private final Map<String, String> sections = new HashMap<>();

    private RecoveryPage(BackupRig rig) throws IOException {
        this.rig = rig;
        for (String section : Files.readString(PAGE).split("(?m)^## ", -1)) {
            sections.put(section.lines().findFirst().orElseThrow(), section);
        }
    }

    private void follow() throws Exception {
        RestoreCells.Floor floor = RestoreCells.Floor.of(rig);
        run(take("Prepare"));

        floor.leaveBehind(rig);
        rig.sql().run("TRUNCATE TABLE shop.events ON CLUSTER default");
        run(take("Rows or tables were dropped by mistake"));
        floor.goOn(rig);
        rig.compare();

        ZkRecoveryCells.empty(rig);
        LostZooKeeper.awaitRescueMode(rig.cluster());
        run(take("ZooKeeper has lost its data"));
        rig.compare();

        rig.killNodes();
        String old = rig.cluster().zooKeeperConnect() + rig.configureNewRoot();
        rig.heal();
        run(take("Move to another ZooKeeper").replace("old-zookeeper:2181/millrace", old));
        rig.compare();

        rig.clerk().pause();
        rig.replaceCluster(BackupRig.TWO_SHARDS);
        awaitEmptyGroup();
        run(take("The whole cluster is lost"));
        floor.goOn(rig);

        for (String rest : sections.values()) {
            run(rest);
        }
    }

    /** The page says to wait until Kafka has given up the lost nodes. */
    private void awaitEmptyGroup() throws InterruptedException {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", rig.cluster().bootstrap()))) {
            Await.until("the lost nodes have left their consumer group", BackupRig.TIMEOUT,
                    () -> admin.describeConsumerGroups(List.of(GROUP)).all().get().get(GROUP).members().isEmpty());
        }
    }

    private String take(String heading) {
        assertThat(sections.get(heading)).as("the section '%s'", heading).containsPattern(BLOCK);
        return sections.remove(heading);
    }

    private void run(String section) throws Exception {
        for (MatchResult block : BLOCK.matcher(section).results().toList()) {
            if (block.group(1).equals("sql")) {
                for (String statement : Pattern.compile(";.*\n").splitAsStream(block.group(2)).toList()) {
                    rig.sql().run(statement);
                }
                continue;
            }
            for (String line : block.group(2).lines().map(each -> each.replaceFirst("#.*", "").strip()).toList()) {
                assertThat(line).as("a command that this test can run").startsWith(ADMIN);
                ChildProcess command = rig.cluster().admin(line.substring(ADMIN.length()).split(" +", -1));
                assertThat(command.awaitExit(BackupRig.TIMEOUT)).as(line + "\n" + command.tail(60)).isZero();
            }
        }
    }
}
