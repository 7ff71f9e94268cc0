package io.millrace.server.it.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The console in a real browser, with one node and one broker. The cases of each page are in a class of their own. */
final class ConsoleIT {
    private static ConsoleRig rig;

    @BeforeAll
    static void start(@TempDir Path dir) throws Exception {
        rig = new ConsoleRig(dir);
    }

    @AfterAll
    static void stop() {
        if (rig != null) {
            rig.close();
        }
    }

    @AfterEach
    void theBrowserHasMetNoErrorAndNoOtherOrigin() {
        try {
            assertThat(rig.browser().errors()).isEmpty();
            assertThat(rig.browser().foreignRequests()).isEmpty();
        } finally {
            rig.browser().reset(rig.home());
        }
    }

    @Test
    void aJsonTopicBecomesAChartDespiteAFailureHalfWay() throws Exception {
        new NewPipelinePageCases(rig).fromJsonWithEditsAndAFailureHalfWay();
    }

    @Test
    @Tag("slow")
    void anAvroTopicBecomesAChart() throws Exception {
        new NewPipelinePageCases(rig).fromAvroThroughANamedCollection();
    }

    @Test
    @Tag("slow")
    void aDebeziumTopicBecomesAChart() throws Exception {
        new NewPipelinePageCases(rig).fromDebezium();
    }

    @Test
    @Tag("slow")
    void aDatabaseIsMirroredAndItsQuestionAnswered() throws Exception {
        new NewPipelinePageCases(rig).aMirroredDatabase();
    }

    @Test
    @Tag("slow")
    void aTopicGoesToALakeWhoseTroubleShows() throws Exception {
        new NewPipelinePageCases(rig).intoALake();
    }

    @Test
    void aDroppedFileBecomesAChart() throws Exception {
        new NewPipelinePageCases(rig).fromADroppedFile();
    }

    @Test
    void aPipelineIsPausedMovedAndResumed() throws Exception {
        new PipelinePageCases(rig).pausesResumesAndSeeks();
    }

    @Test
    void deadLettersAreMendedAndReplayed() throws Exception {
        new PipelinePageCases(rig).mendsAndReplaysDeadLetters();
    }

    @Test
    void aReaderIsShownOnlyThePipelinesThatAreGranted() throws Exception {
        new PipelinePageCases(rig).showsAReaderOnlyWhatIsGranted();
    }

    @Test
    void theClusterPageShowsTheNode() throws Exception {
        new ClusterPageCases(rig).showsTheNode();
    }

    @Test
    void theClusterPageShowsAndCancelsAJob() throws Exception {
        new ClusterPageCases(rig).showsAndCancelsAJob();
    }

    @Test
    void theClusterPageShowsIncrementalViews() throws Exception {
        new ClusterPageCases(rig).showsIncrementalViews();
    }

    @Test
    void theClusterPageShowsAReaderOnlyWhatIsGranted() throws Exception {
        new ClusterPageCases(rig).showsAReaderOnlyWhatIsGranted();
    }

    @Test
    void theSqlPageRunsStatementsToRowsAndAChart() throws Exception {
        new SqlPageCases(rig).runsStatementsToRowsAndAChart();
    }

    @Test
    void theSqlPageKeepsValuesAsExactText() throws Exception {
        new SqlPageCases(rig).keepsValuesAsExactText();
    }

    @Test
    void theSqlPageBearsManyRows() throws Exception {
        new SqlPageCases(rig).bearsManyRows();
    }

    @Test
    void theSqlPageShowsErrorsProgressAndHistory() throws Exception {
        new SqlPageCases(rig).showsErrorsProgressAndHistory();
    }

    @Test
    void theConsoleLogsInWithAPassword() throws Exception {
        new ShellCases(rig).logsInWithAPassword();
    }

    @Test
    void theConsoleSignsOnAtAnIssuer() throws Exception {
        new ShellCases(rig).signsOnAtAnIssuer();
    }

    @Test
    void theConsoleOutlivesItsNodeBehindAProxy() throws Exception {
        new ShellCases(rig).outlivesItsNodeBehindAProxy();
    }

    @Test
    void theConsolePollsOnlyInAVisibleTab() throws Exception {
        new ShellCases(rig).pollsOnlyInAVisibleTab();
    }

    @Test
    void theConsoleRefusesPagesOfOtherOrigins() throws Exception {
        new ShellCases(rig).refusesPagesOfOtherOrigins();
    }

    @Test
    void theConsoleCanBeSwitchedOff() throws Exception {
        new ShellCases(rig).canBeSwitchedOff();
    }
}
