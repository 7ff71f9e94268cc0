package io.millrace.server.it.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Who may do what. All tests share one cluster, so each makes databases and users of its own. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class RightsIT {
    @TempDir
    private static Path dir;
    private static RightsRig rig;
    private static SignOnCases signOn;

    @BeforeAll
    static void start() throws Exception {
        signOn = new SignOnCases();
        rig = new RightsRig(dir, signOn.keys() + """
                profiles: {reading: {readonly: 1}}
                users: {default: {password: ''}, reader: {password: '', profile: reading}}
                """);
    }

    @AfterAll
    static void stop() {
        signOn.close();
        rig.close();
    }

    @Test
    void onlyValidTokensOfTheIssuerGetIn() throws Exception {
        signOn.tokens(rig);
    }

    @Test
    void loginsDenialsAndChangesAreAudited() throws Exception {
        SignOnCases.audit(rig);
    }

    @Test
    void theRecipeForATeamWorks() throws Exception {
        TeamRecipe.run(dir.resolve("team"), rig.broker());
    }

    @Test
    void changesOfAccessHoldEverywhereAndLeaveNoPassword() throws Exception {
        DirectoryCases cases = new DirectoryCases(rig);
        cases.changesReachOpenConnectionsOnOtherShards();
        cases.aPolicyIsWrittenOnlyByWhoMayReadWhatItReads();
        cases.aPasswordIsKeptNowhere(dir);
    }

    @Test
    void aReadOnlyUserChangesNothingAtAnyDoor() throws Exception {
        rig.admin("CREATE DATABASE doors", "CREATE TABLE doors.t (a UInt8) ENGINE = MergeTree ORDER BY a",
                "INSERT INTO doors.t VALUES (7)");
        RightsRig.Caller reader = rig.as("reader");
        assertThat(reader.http("TRUNCATE doors.t")).contains("Code: 164");
        assertThat(reader.tcp("TRUNCATE doors.t")).contains("Code: 164", "readonly");
        assertThat(reader.rpc("pause", "doors.t").text()).contains("Code: 164");

        assertThat(reader.http("SELECT a FROM doors.t")).isEqualTo("7");
        assertThat(reader.tcp("SELECT a FROM doors.t")).contains("(7)");
        rig.as("reader", "s2r1").rpc("members").expect(0, "s1r1", "s2r1");
    }

    @Test
    void filesNeedTheirGrantsAlsoInViewsDictionariesAndPolicies() throws Exception {
        String rows = "file('rights.csv', CSV, 'n UInt64')";
        String owner = rig.newUser("ALL ON files.*", "READ ON FILE");
        String guest = rig.newUser("ALL ON files.*");
        rig.admin("CREATE DATABASE files", "INSERT INTO FUNCTION " + rows + " VALUES (7)",
                "CREATE VIEW files.plain AS SELECT * FROM " + rows,
                "CREATE VIEW files.lent DEFINER = " + owner + " AS SELECT * FROM " + rows,
                "CREATE TABLE files.t (n UInt64) ENGINE = File(CSV)", "INSERT INTO files.t VALUES (7), (8)",
                "GRANT CREATE ROW POLICY ON files.* TO " + guest);
        RightsRig.Caller caller = rig.as(guest);
        RightsRig.denied(caller.http("SELECT * FROM files.plain"), "READ ON FILE");
        assertThat(caller.http("SELECT * FROM files.lent")).isEqualTo("7");
        assertThat(caller.http("SELECT sum(n) FROM files.t")).isEqualTo("15");
        assertThat(caller.http("CREATE ROW POLICY p ON files.t USING n IN (SELECT n FROM " + rows + ") TO " + guest))
                .contains("Code: 497");
        assertThat(caller.http(
                "CREATE DICTIONARY files.d (n UInt64, m UInt64) PRIMARY KEY n SOURCE(CLICKHOUSE(QUERY $$SELECT n, n AS m FROM "
                        + rows + "$$)) LAYOUT(FLAT()) LIFETIME(0)")
                + caller.http("SELECT * FROM files.d")).contains("READ ON FILE");
        RightsRig.denied(rig.as(owner).http("INSERT INTO FUNCTION " + rows + " VALUES (1)"), "WRITE ON FILE");
        assertThat(rig.as("reader").http("INSERT INTO FUNCTION " + rows + " VALUES (1)")).contains("Code: 164");
        assertThat(rig.as("reader").http("SELECT * FROM " + rows)).isEqualTo("7");
        rig.admin("DROP DATABASE files SYNC");
    }

    @Test
    void logins() throws Exception {
        LoginCases cases = new LoginCases(rig);
        cases.aPasswordIsChangedWithoutDowntime();
        cases.aNamesakeGetsNeitherSessionNorConnection();
        cases.rolesAreChosenForASessionOrARequest();
        cases.aChangedProfileHoldsAtEveryDoor();
    }

    @Test
    void systemTablesAndErrorsShowOnlyWhatWasGranted() throws Exception {
        ShowingCases cases = new ShowingCases(rig);
        cases.listsHaveOnlyWhatTheUserMaySee();
        cases.noSystemTableTellsOfHiddenTablesOrRows();
        cases.theLogHasOthersStatementsOnlyWithAGrant();
        cases.deadLettersAreShownRowByRow();
        cases.errorsNameNothingThatIsHidden();
    }

    @Test
    void backupsHoldAndGiveOnlyWhatWasGranted() throws Exception {
        BackupRightsCases cases = new BackupRightsCases(rig);
        cases.aUserSavesAndRestoresOnlyWhatItMayReadWhole();
        cases.usersAndPoliciesComeBackWithTheirTables();
        cases.profilesAndQuotasComeBackAndHold();
        cases.keysOfS3AreNotLent();
    }

    @Test
    void aViewNeedsItsDefinersGrantsAndNotTheInserters() throws Exception {
        new DefinerCases(rig).aViewNeedsItsDefinersGrantsAndNotTheInserters();
    }

    @Test
    void aRevokedDefinerPausesKafkaAndSkipsNothing() throws Exception {
        new DefinerCases(rig).aRevokedDefinerPausesKafkaAndSkipsNothing();
    }

    @Test
    void theReaderOfAViewReachesOnlyItsRows() throws Exception {
        new DefinerCases(rig).theReaderOfAViewReachesOnlyItsRows();
    }

    @Test
    void nobodyBorrowsTheRightsOfAnother() throws Exception {
        DefinerCases cases = new DefinerCases(rig);
        cases.nobodyBorrowsTheRightsOfAnother();
        cases.nobodyLeadsTheNodeToAnotherTable();
        cases.nobodyTakesThePlaceOfADroppedTable();
    }

    @Test
    void dictionariesRefreshesAndPopulateReadAsTheirDefiner() throws Exception {
        new DefinerCases(rig).dictionariesRefreshesAndPopulateReadAsTheirDefiner();
    }

    @Test
    void definersAndReadersAreTheSameOnOtherShards() throws Exception {
        DefinerCases cases = new DefinerCases(rig);
        cases.storedWorkIsTheNodesOnOtherShardsToo();
        cases.aReaderStaysTheClientOnOtherShards();
        cases.noNameLeadsAShardAstray();
        cases.aDetourWritesOnlyGrantedColumns();
    }

    @Test
    void whatStopsAViewIsToldToThoseWhoMayKnow() throws Exception {
        DefinerCases cases = new DefinerCases(rig);
        cases.whatStopsADictionaryOrANestedViewIsTold();
        cases.anInserterIsNotToldWhatTheViewOfAnotherHasRead();
    }

    @Test
    void aJobReadsNoHiddenRowsBehindADistributedTable() throws Exception {
        new DefinerCases(rig).aJobReadsNoHiddenRowsBehindADistributedTable();
    }

    @Test
    void aViewThatOnlyReadsATableDoesNotVetoItsChanges() throws Exception {
        new DefinerCases(rig).aViewThatOnlyReadsATableDoesNotVetoItsChanges();
    }

    @Test
    void showTellsWhoHasWhat() throws Exception {
        ShowAccessCases cases = new ShowAccessCases(rig);
        cases.definitionsAreShownWithoutTheirSecrets();
        cases.aUserSeesItsOwnRightsAndNoOthers();
        cases.policiesAreShownByTable();
        cases.aTableMayBeCalledUsers();
    }

    @Test
    void profilesAndQuotasLimitUsers() throws Exception {
        LimitCases cases = new LimitCases(rig);
        cases.constraintsHoldOnEveryWay();
        cases.aChangeHoldsForAnOpenConnection();
        cases.aTenantIsFixedOnAllShards();
        cases.placesAreLimitedAndGivenBack();
        cases.aQuotaStopsQueriesUntilItIsAltered();
        cases.constraintsHoldInTheSettingsOfEveryStatement();
        cases.placesAreGivenBackAfterErrorsAndBrokenConnections();
        cases.whatIsWrittenCountsOnEveryWay();
        cases.theAdminRpcCounts();
    }

    @Test
    void aRowPolicyAndAColumnGrantHoldThroughEveryWayOfReading() throws Exception {
        new ReadingCases(rig).run();
    }

    @Test
    void changesAreNoWayAroundGrantsAndPolicies() throws Exception {
        ChangeCases cases = new ChangeCases(rig);
        cases.aMutationTouchesOnlyTheRowsOfItsAuthor();
        cases.hiddenRowsGoOnlyWithTheRightToDropTheirPolicy();
        cases.aHiddenColumnIsNotCopiedIntoAnother();
        cases.aTableGetsNoPathOfAnother();
        cases.theQueryOfAnotherIsKilledOnlyWithTheGrant();
        cases.callsAreInTheAuditTrail();
        cases.aHiddenColumnShowsInNoDefaultErrorOrNameOfAPart();
        cases.anExternalTableUncoversNoNamesake();
        cases.aRenamedTableGetsNoGroupOfAnother();
    }

    @Test
    void workOnOtherNodesHasTheRightsOfItsStatement() throws Exception {
        OrderCases cases = new OrderCases(rig);
        cases.anOrderIsGivenWithTheRightsOfItsStatementOrNotAtAll();
        cases.aJobIsCancelledWithTheGrantsOfKillQuery();
    }

    @Test
    void aTableThatTookTheNameMeanwhileIsNotReplacedWithTheRightsForAView() throws Exception {
        new OrderCases(rig).aTableThatTookTheNameIsNotReplaced();
    }

    @Test
    void onlyTheStatementThatCreatesATableFillsIt() throws Exception {
        new OrderCases(rig).onlyTheCreatorFills();
    }

    @Test
    void aRowPolicyReadsAsItsAuthor() throws Exception {
        PolicyCases cases = new PolicyCases(rig);
        cases.aTableThatIsMadeLaterIsReadAsTheAuthor();
        cases.aColumnBehindATableIsReadAsTheAuthor();
        cases.anAliasLeadsThePolicyOfAnotherToNoHiddenColumn();
        cases.aDefinerThatLosesARightClosesTheTableOnEveryShard();
        cases.nobodyLeadsThePolicyOfAnotherToATableOfItsChoice();
        cases.aRestoredPolicyKeepsItsDefiner();
        cases.aFunctionIsWrittenOutAndRolesAreTheReaders();
        cases.kafkaWaitsForTheDefinerOfAPolicy();
    }

    /** Last, since it stops all views and drains a node. */
    @Test
    @Order(Integer.MAX_VALUE)
    void everyStatementAndCallNeedsItsGrants() throws Exception {
        try (NeedCases cases = new NeedCases(rig)) {
            cases.eachRowNeedsItsGrantsAndNoOthers();
        }
    }
}
