package io.millrace.backup.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.backup.format.GuardedTables;
import io.millrace.backup.operation.RestoreSettings;
import io.millrace.backup.place.BackupPlace;
import io.millrace.backup.plan.RestoredTable.Action;
import io.millrace.catalog.access.AccessConfig;
import io.millrace.catalog.access.Directories;
import io.millrace.catalog.access.Directory;
import io.millrace.catalog.access.StoredUser;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.Catalogs;
import io.millrace.catalog.definition.KeeperMapDefinition;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.namedcollection.NamedCollection;
import io.millrace.database.table.definition.Macros;
import io.millrace.sql.access.Identity;
import io.millrace.sql.access.Principal;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.syntax.Statement;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RestorePlannerTest {
    private static final String TABLE = "CREATE TABLE t (p UInt8) ENGINE = MergeTree PARTITION BY p ORDER BY p";
    private static final String OTHER = "CREATE TABLE t (p UInt16) ENGINE = MergeTree PARTITION BY p ORDER BY p";
    private static final String REPLACE = " SETTINGS replace_existing_tables = 1";

    private Catalog saved = Catalogs.after(TABLE);
    private Catalog present = Catalog.EMPTY;
    private Optional<Set<String>> savedPartitions = Optional.empty();
    private boolean isStructureOnly;
    private boolean lacksSecrets;
    /** Of each present table. */
    private Map<String, RowAmount> presentRows = Map.of("1", new RowAmount(5, 50));
    private Optional<String> shardOfBrokenReplica = Optional.empty();
    private long freeBytes = 1000;
    private Map<String, ColdAmount> coldParts = Map.of();
    private Principal author = Principal.NODE;
    private long maxBytesToDrop;
    private List<BackupPlace> holders = List.of();

    /** Each table has 10 rows in each of the partitions 1 and 2. */
    private final class Source implements RestoreSource {
        @Override
        public Catalog catalog() {
            return saved;
        }

        @Override
        public List<BackupPlace> holders() {
            return holders;
        }

        @Override
        public List<String> shards() {
            return List.of("01");
        }

        @Override
        public Map<String, RowAmount> rows(TableEntry table, Optional<Set<String>> partitions) {
            long count = Stream.of("1", "2").filter(partitions.orElse(Set.of("1", "2"))::contains).count();
            return Map.of("01", new RowAmount(10 * count, 100 * count));
        }

        @Override
        public Map<String, ColdAmount> coldParts(RestoredTable table) {
            return coldParts;
        }

        @Override
        public boolean lacksSecrets(TableEntry table) {
            return lacksSecrets;
        }

        @Override
        public boolean lacksSecrets(NamedCollection collection) {
            return lacksSecrets;
        }

        @Override
        public boolean hadPolicies(TableEntry table) {
            return new GuardedTables(saved.directory()).contains(table.name());
        }

        @Override
        public boolean isStructureOnly() {
            return isStructureOnly;
        }

        @Override
        public Optional<Set<String>> partitions(TableEntry table) {
            return savedPartitions;
        }

        @Override
        public Optional<String> partitionId(TableEntry table, DdlStatement.PartitionChoice choice) {
            return Optional.of(((DdlStatement.PartitionChoice.ById) choice).id());
        }

        @Override
        public DdlStatement.CreateTable withGroup(TableEntry table, DdlStatement.CreateTable renamed) {
            return renamed;
        }
    }

    /** @param text the statement without RESTORE and FROM */
    private RestorePlan plan(String text) {
        Statement.Restore statement = (Statement.Restore) SqlParser
                .parse("RESTORE " + text.replaceFirst("( SETTINGS|$)", " FROM File('b')$1"))
                .statement();
        RestorePlanner planner = new RestorePlanner(new RestoreRequest(new UUID(1, 1),
                statement.elements().stream().map(element -> element.inDatabase("default")).toList(),
                RestoreSettings.of(statement.clause().settings()), maxBytesToDrop, maxBytesToDrop, author,
                Directories.CONFIG), new Source(), present);
        PresentRows rows = new PresentRows(List.of(new PresentRows.OfNode("n1", "01", freeBytes,
                planner.tablesToCount().stream().collect(Collectors.toMap(TableEntry::uuid, _ -> presentRows)),
                Map.of())));
        Stream<PresentRows.OfNode> broken = shardOfBrokenReplica.stream()
                .map(shard -> new PresentRows.OfNode("n2", shard, freeBytes, Map.of(),
                        Map.of(Catalogs.table(present, "t").uuid(), "it is broken")));
        return planner.plan(List.of("01"), new PresentRows(Stream.concat(rows.nodes().stream(), broken).toList()),
                new Macros(Map.of("shard", "01", "replica", "n1")), Set.of());
    }

    private List<String> lines(String text, PlanLine.Severity severity) {
        return plan(text).lines().stream().filter(line -> line.severity() == severity).map(PlanLine::text).toList();
    }

    private String refusal(String text) {
        return String.join("\n", lines(text, PlanLine.Severity.REFUSAL));
    }

    private String notices(String text) {
        return String.join("\n", lines(text, PlanLine.Severity.NOTICE));
    }

    private List<Action> actions(String text) {
        assertThat(refusal(text)).isEmpty();
        return plan(text).tables().stream().map(RestoredTable::action).toList();
    }

    private String definition(String text, String name) {
        return SqlText.format(Catalogs.table(plan(text).after(), name).create());
    }

    @Test
    void aNewTableKeepsItsColumnIdsAndGetsANewUuid() {
        saved = Catalogs.after(TABLE, "ALTER TABLE t ADD COLUMN a UInt8", "ALTER TABLE t DROP COLUMN a",
                "ALTER TABLE t ADD COLUMN b UInt8");
        TableEntry restored = Catalogs.table(plan("TABLE t AS u").after(), "u");
        assertThat(restored.columns()).isEqualTo(Catalogs.table(saved, "t").columns());
        assertThat(restored.schemaVersion()).isEqualTo(3);
        assertThat(restored.uuid()).isNotEqualTo(Catalogs.table(saved, "t").uuid());
        assertThat(lines("TABLE t AS u", PlanLine.Severity.INFO)).containsExactly(
                "Table default.u is created from default.t, with 20 rows (200 bytes)",
                "Shard 01 gets the rows of the backup's shard 01");
    }

    @Test
    void aTableIsToldThatItGetsItsOwnRowsAgainAlsoUnderAnotherUuid() {
        present = Catalogs.after(TABLE.replace("TABLE t", "TABLE t UUID '00000000-0000-0007-0000-000000000007'"));
        assertThat(notices("TABLE t SETTINGS allow_non_empty_tables = 1")).contains("will be in it twice");
    }

    @Test
    void rowsThatAreThereNeedASetting() {
        present = saved;
        assertThat(refusal("TABLE t")).startsWith("Table default.t already has 5 rows");
        assertThat(actions("TABLE t" + REPLACE)).containsExactly(Action.REPLACE);
        assertThat(actions("TABLE t SETTINGS allow_non_empty_tables = 1")).containsExactly(Action.ADD);
        assertThat(actions("TABLE t SETTINGS structure_only = 1, replace_existing_tables = 1"))
                .containsExactly(Action.KEEP);
        presentRows = Map.of();
        assertThat(actions("TABLE t")).containsExactly(Action.REPLACE);
        present = Catalogs.after(present, "DETACH TABLE t");
        assertThat(refusal("TABLE t")).contains("is detached, and may have rows");
    }

    @Test
    void aTableThatNoReplicaOfAShardCanCountIsReplacedOnlyByTheSetting() {
        present = saved;
        presentRows = Map.of();
        shardOfBrokenReplica = Optional.of("01");
        assertThat(actions("TABLE t")).containsExactly(Action.REPLACE);
        shardOfBrokenReplica = Optional.of("02");
        assertThat(refusal("TABLE t")).contains("cannot be counted: it is broken (on node n2)");
        assertThat(actions("TABLE t" + REPLACE)).containsExactly(Action.REPLACE);
    }

    @Test
    void anotherDefinitionNeedsASetting() {
        present = Catalogs.after(OTHER);
        presentRows = Map.of();
        assertThat(refusal("TABLE t")).contains("exists with another definition");
        assertThat(actions("TABLE t SETTINGS allow_different_table_def = 1")).containsExactly(Action.ADD);
        assertThat(definition("TABLE t SETTINGS allow_different_table_def = 1", "t")).contains("UInt16");
        assertThat(definition("TABLE t" + REPLACE, "t")).contains("UInt8");
    }

    @Test
    void partitionsNeverTakeOtherPartitionsAway() {
        present = saved;
        assertThat(actions("TABLE t PARTITION ID '2'")).containsExactly(Action.ADD);
        assertThat(refusal("TABLE t PARTITION ID '1'")).contains("5 rows (50 bytes) in these partitions");
        assertThat(actions("TABLE t PARTITION ID '1'" + REPLACE)).containsExactly(Action.ADD);
        assertThat(refusal("TABLE t PARTITION ID '3'" + REPLACE)).contains("no rows in partition 3");
        savedPartitions = Optional.of(Set.of("2"));
        assertThat(actions("ALL" + REPLACE)).containsExactly(Action.ADD);
        present = Catalogs.after(OTHER);
        assertThat(refusal("ALL" + REPLACE)).contains("only all of it can be replaced");
        assertThat(refusal("TABLE t PARTITION ID '2'" + REPLACE + ", structure_only = 1"))
                .contains("only all of it can be replaced");
    }

    @Test
    void aBackupWithoutRowsEmptiesNoTable() {
        present = saved;
        isStructureOnly = true;
        assertThat(actions("ALL" + REPLACE)).containsExactly(Action.KEEP);
    }

    @Test
    void createTableAndCreateDatabaseAreHonoured() {
        saved = Catalogs.after(saved, "CREATE DATABASE d");
        assertThat(refusal("TABLE t SETTINGS create_table = 0")).contains("does not exist");
        assertThat(refusal("DATABASE d SETTINGS create_database = 0")).contains("does not exist");
        assertThat(refusal("ALL SETTINGS create_database = 1, create_table = 1")).isEmpty();
        present = saved;
        assertThat(refusal("ALL SETTINGS create_database = 1, create_table = 1")).contains("default.t already exists",
                "Database d already exists");
    }

    @Test
    void coldPartsNeedRoomOnlyToPassThrough() {
        coldParts = Map.of("01", new ColdAmount(180, 10));
        freeBytes = 39;
        assertThat(refusal("TABLE t")).contains("Node n1 needs 40 bytes");
        freeBytes = 40;
        assertThat(lines("TABLE t", PlanLine.Severity.REFUSAL)).isEmpty();
        assertThat(lines("TABLE t", PlanLine.Severity.INFO)).anyMatch(line -> line.contains("(180 bytes) go straight"));
    }

    @Test
    void limitsOfDiskAndDropsRefuse() {
        present = saved;
        freeBytes = 199;
        maxBytesToDrop = 49;
        assertThat(refusal("TABLE t AS u")).contains("Node n1 needs 200 bytes");
        assertThat(refusal("TABLE t" + REPLACE)).contains("max_table_size_to_drop is 49");
        assertThat(refusal("TABLE t PARTITION ID '1'" + REPLACE)).contains("max_partition_size_to_drop is 49");
    }

    @Test
    void aHiddenTableFollowsItsView() {
        String view = "CREATE MATERIALIZED VIEW v ENGINE = MergeTree ORDER BY x AS SELECT p AS x FROM t";
        saved = Catalogs.after(TABLE, view);
        Catalog after = plan("ALL EXCEPT TABLES t").after();
        assertThat(Catalogs.table(after, "v").innerTable().flatMap(after::entry)).isPresent();
        assertThat(after.tables()).hasSize(2);

        present = after;
        assertThat(refusal("VIEW v")).contains("already has 5 rows");
        assertThat(actions("VIEW v" + REPLACE)).containsExactly(Action.KEEP, Action.REPLACE);

        present = Catalogs.after(TABLE, view + " WHERE p > 1");
        assertThat(actions("VIEW v" + REPLACE)).containsExactly(Action.REPLACE, Action.REPLACE);
        after = plan("VIEW v" + REPLACE).after();
        assertThat(Catalogs.table(after, "v").innerTable().flatMap(after::entry)).isPresent();
        assertThat(after.tables()).hasSize(3);
    }

    @Test
    void aCopyOfAViewDoesNotSilentlyWriteIntoTheOriginalsTable() {
        saved = Catalogs.after(TABLE, "CREATE TABLE s (p UInt8) ENGINE = Null",
                "CREATE MATERIALIZED VIEW v TO t AS SELECT p FROM s");
        present = saved;
        assertThat(refusal("VIEW v AS w")).contains("default.w writes to default.t", "rows twice");
        assertThat(notices("VIEW v AS w SETTINGS allow_duplicates = 1")).contains("default.w writes to default.t");
        assertThat(notices("VIEW v AS w, TABLE t AS u")).contains("reads default.s, as the original does");
        assertThat(notices("DATABASE default AS copy") + refusal("DATABASE default AS copy")).isEmpty();
        present = Catalogs.after("CREATE TABLE s (p UInt8) ENGINE = Null");
        assertThat(refusal("VIEW v")).contains("every insert into default.s would fail");
    }

    @Test
    void aPathThatIsTakenIsNotShared() {
        saved = Catalogs
                .after("CREATE TABLE t (p UInt8) ENGINE = ReplicatedMergeTree('/t/{shard}', '{replica}') ORDER BY p");
        assertThat(definition("TABLE t", "t")).contains("'/t/{shard}'");
        present = saved;
        assertThat(definition("TABLE t" + REPLACE, "t")).containsPattern("'/restored_\\w{8}/t/\\{shard}'");
        present = plan("TABLE t" + REPLACE).after();
        assertThat(refusal("TABLE t")).as("the definition is still the same").contains("already has 5 rows");
        assertThat(plan("TABLE t" + REPLACE).freed()).containsExactly(Catalogs.table(saved, "t"));
    }

    @Test
    void keeperMapsShareRowsOnlyWithThoseRestoredWithThem() {
        saved = Catalogs.after("CREATE TABLE b (k UInt8) ENGINE = KeeperMap('m') PRIMARY KEY k",
                "CREATE TABLE a (k UInt8) ENGINE = KeeperMap('m') PRIMARY KEY k");
        present = saved;
        assertThat(KeeperMapDefinition.allOf(plan("DATABASE default AS copy").after())
                .collect(Collectors.groupingBy(map -> List.of(map.path(), map.mapId()), Collectors.counting()))
                .values()).containsExactly(2L, 2L);
        assertThat(KeeperMapDefinition.allOf(plan("ALL" + REPLACE).after())).allMatch(map -> map.path().equals("m"))
                .noneMatch(map -> map.mapId().equals(Catalogs.table(saved, "b").uuid()));
    }

    @Test
    void functionsAndCollectionsComeWithAll() {
        saved = Catalogs.after("CREATE FUNCTION f AS x -> x", "CREATE NAMED COLLECTION c AS a = 1");
        assertThat(plan("DATABASE default").after().functions().byName()).isEmpty();
        assertThat(plan("TABLE system.functions").after().functions()).isEqualTo(saved.functions());
        assertThat(plan("ALL").after().collections()).isEqualTo(saved.collections());
        present = Catalogs.after("CREATE FUNCTION f AS x -> 1", "CREATE NAMED COLLECTION c AS a = 2");
        assertThat(refusal("ALL")).contains("Function f exists", "Named collection c exists");
        assertThat(plan("ALL" + REPLACE).after().collections()).isEqualTo(saved.collections());
        lacksSecrets = true;
        assertThat(plan("ALL" + REPLACE).after().collections()).isEqualTo(present.collections());
    }

    @Test
    void aHiddenPasswordReplacesNoGoodOne() {
        String kafka = "CREATE TABLE k (x UInt8) ENGINE = Kafka('b', 't', 'g', 'CSV') SETTINGS kafka_sasl_password = ";
        saved = Catalogs.after(kafka + "'[HIDDEN]'");
        lacksSecrets = true;
        assertThat(notices("ALL")).contains("without its secrets");
        present = Catalogs.after(kafka + "'good'");
        assertThat(actions("ALL" + REPLACE)).containsExactly(Action.KEEP);
        present = Catalogs.after(kafka + "'good', kafka_num_consumers = 2");
        assertThat(refusal("ALL" + REPLACE)).contains("lacks the secrets");
    }

    @Test
    void elementsMustFitTheBackup() {
        saved = Catalogs.after(saved, "CREATE TABLE l (x UInt8) ENGINE = Log");
        assertThatThrownBy(() -> plan("TABLE tt")).hasMessageContaining("default.tt is not in the backup");
        assertThatThrownBy(() -> plan("DATABASE d")).hasMessageContaining("d is not in the backup");
        assertThatThrownBy(() -> plan("TABLE t AS a, TABLE t AS b")).hasMessageContaining("both as");
        assertThatThrownBy(() -> plan("TABLE t AS l, TABLE l")).hasMessageContaining("would both be restored");
        assertThatThrownBy(() -> plan("TABLE l PARTITION ID '1'")).hasMessageContaining("has no partitions");
        assertThat(refusal("TABLE t AS system.t")).contains("are fixed");
    }

    @Test
    void shardsMapByNameAndThenInOrder() {
        assertThat(RestoredShards.map(List.of("a", "b"), List.of("b", "c"))).isEqualTo(Map.of("a", "c", "b", "b"));
        assertThat(RestoredShards.map(List.of("1", "2", "3"), List.of("x", "y")))
                .isEqualTo(Map.of("1", "x", "2", "y", "3", "x"));
        assertThat(RestoredShards.map(List.of("1", "2", "3", "4"), List.of("2", "4")))
                .isEqualTo(Map.of("1", "2", "2", "2", "3", "4", "4", "4"));
        assertThat(RestoredShards.lines(Map.of("1", "1"), List.of("1", "2")).getLast().text())
                .contains("Shard 2 gets none", "rebalance");
    }

    private static Directory directory(String... statements) {
        return new Directories().admin(statements).directory;
    }

    @Test
    void createAccessDecidesAboutAUserThatExists() {
        saved = saved.with(directory("CREATE USER ann", "GRANT SELECT ON d.* TO ann"));
        present = present.with(directory("CREATE ROLE other", "CREATE USER ann"));
        StoredUser old = present.directory().users().get("ann").orElseThrow();

        assertThat(notices("TABLE system.users")).startsWith("User ann stays, although");
        assertThat(plan("TABLE system.users").after().directory()).isEqualTo(present.directory());
        assertThat(refusal("ALL SETTINGS create_access = 'create'")).startsWith("User ann already exists");
        assertThat(plan("ALL SETTINGS create_access = 'replace'").after().directory().users().get("ann"))
                .contains(old.with(saved.directory().users().get("ann").orElseThrow().directGrants()));

        present = present.with(directory("CREATE ROLE ann"));
        assertThat(refusal("ALL SETTINGS create_access = 'replace'")).contains("the backup has a user of that name");
    }

    @Test
    void aUserNeverComesWithARoleThatDoesNotExist() {
        saved = saved.with(directory("CREATE ROLE r", "CREATE USER ann DEFAULT ROLE r"));

        assertThat(refusal("TABLE system.users")).startsWith("User ann has the role r, which does not exist");
        assertThat(refusal("TABLE system.users, TABLE system.roles")).isEmpty();
        StoredUser ann = plan("TABLE system.users SETTINGS skip_unresolved_access_dependencies = 1").after()
                .directory()
                .users()
                .get("ann")
                .orElseThrow();
        assertThat(ann.directGrants().roles()).isEmpty();
        assertThat(ann.id()).isNotEqualTo(saved.directory().users().get("ann").orElseThrow().id());
    }

    @Test
    void nobodyRestoresGrantsThatItCouldNotGive() {
        saved = saved.with(directory("CREATE USER ann", "GRANT SELECT ON d.t TO ann"));
        Directories users = new Directories().admin("CREATE USER bob", "GRANT ACCESS MANAGEMENT, SELECT ON *.* TO bob");
        present = present.with(users.directory);
        author = users.principal("bob");
        assertThatThrownBy(() -> plan("TABLE system.users")).hasMessageEndingWith("SELECT ON d.t WITH GRANT OPTION");

        author = users.admin("GRANT SELECT ON d.* TO bob WITH GRANT OPTION").principal("bob");
        assertThat(plan("TABLE system.users").staged().directory().users().get("ann")).isPresent();

        author = users.principal("etl");
        assertThat(notices("ALL")).contains("are not restored, because etl may not manage access");
        assertThat(plan("ALL").staged().directory().isEmpty()).isTrue();
    }

    @Test
    void aTableWithoutItsPoliciesIsToldOf() {
        saved = saved.with(directory("CREATE ROW POLICY p ON default.t USING p = 1 TO ALL"));

        assertThat(notices("ALL")).isEmpty();
        assertThat(notices("TABLE t"))
                .endsWith("without the row policies of default.t: whoever may read it sees all rows");
        assertThat(notices("TABLE t AS u, TABLE system.row_policies")).startsWith("Table default.u comes without");
        present = present.with(saved.directory());
        assertThat(notices("TABLE t")).isEmpty();
    }

    @Test
    void aTableDoesNotComeOpenToThoseWhomItsPoliciesLimited() {
        String policy = "CREATE ROW POLICY p ON default.t USING p = 1 TO ALL";
        saved = saved.with(directory("CREATE ROLE tenants", "GRANT SELECT(p) ON default.t TO tenants",
                "GRANT SELECT ON default.copy TO tenants", policy));

        assertThat(refusal("TABLE t, TABLE system.roles")).contains("default.t comes without the row policies");
        assertThat(refusal("TABLE t, TABLE system.roles SETTINGS skip_unresolved_access_dependencies = 1")).isEmpty();
        assertThat(refusal("ALL")).isEmpty();
        present = present.with(saved.directory());
        assertThat(refusal("TABLE t AS copy")).contains("default.copy comes without the row policies of default.t");
        assertThat(refusal("TABLE t AS unread")).isEmpty();
        present = present.with(present.directory().plus(directory(policy.replace(".t", ".copy")).entities()));
        assertThat(refusal("TABLE t AS copy")).isEmpty();
    }

    /** Makes {@code bob} the author. It may do all with the table {@code mine}. */
    private void asBob(String... statements) {
        Directories users = new Directories().admin("CREATE USER bob", "GRANT ALL ON default.mine TO bob")
                .admin(statements);
        present = present.with(users.directory);
        author = users.principal("bob");
    }

    @Test
    void aReaderDoesNotGetTheRowsThatLostPoliciesHid() {
        saved = saved.with(directory("CREATE ROW POLICY p ON default.t USING p = 1 TO ALL"));
        asBob("GRANT SELECT ON default.t TO bob");
        assertThatThrownBy(() -> plan("TABLE t AS mine")).hasMessageContaining("DROP ROW POLICY ON default.t");
        assertThat(refusal("TABLE t AS mine SETTINGS structure_only = 1")).isEmpty();

        asBob("GRANT SELECT ON default.t TO bob", "CREATE ROW POLICY p ON default.t USING 1 TO bob");
        assertThat(refusal("TABLE t AS mine")).isEmpty();
    }

    @Test
    void theNameThatATableHasNowCountsToo() {
        present = Catalogs.after(saved, "RENAME TABLE t TO hushed");
        asBob("GRANT ALL ON default.t TO bob");
        assertThatThrownBy(() -> plan("TABLE t")).hasMessageContaining("SELECT ON a table or view that")
                .hasMessageNotContaining("hushed");

        asBob("GRANT ALL ON default.t TO bob", "GRANT SELECT ON default.hushed TO bob");
        assertThat(refusal("TABLE t")).isEmpty();
    }

    @Test
    void aPolicyOnTheHiddenTableOfAViewHolds() {
        saved = Catalogs.after(TABLE, "CREATE MATERIALIZED VIEW v ENGINE = MergeTree ORDER BY p AS SELECT p FROM t");
        present = saved;
        asBob("GRANT SELECT ON default.v TO bob", "CREATE ROW POLICY p ON "
                + SqlText.name(Catalogs.table(saved, "v").innerTable().orElseThrow()) + " USING p = 1 TO bob");
        assertThatThrownBy(() -> plan("VIEW v AS mine")).hasMessageContaining("a row policy limits the user");
    }

    @Test
    void aPasswordIsNotCopiedIntoATableOfOnesOwn() {
        String kafka = "CREATE TABLE k (x UInt8) ENGINE = Kafka('b', 't', 'g', 'CSV') SETTINGS kafka_sasl_password = ";
        String restore = "TABLE k AS mine SETTINGS structure_only = 1";
        asBob("GRANT SHOW COLUMNS ON default.k TO bob");
        saved = Catalogs.after(kafka + "'[HIDDEN]'");
        assertThat(refusal(restore)).isEmpty();
        saved = Catalogs.after(kafka + "'good'");
        assertThatThrownBy(() -> plan(restore)).hasMessageContaining("displaySecretsInShowAndSelect");

        asBob("GRANT SHOW COLUMNS ON default.k TO bob", "GRANT displaySecretsInShowAndSelect ON *.* TO bob");
        assertThat(refusal(restore)).isEmpty();
    }

    @Test
    void aBaseNeedsTheGrantOfItsOwnPlace() {
        holders = List.of(new BackupPlace(BackupPlace.Engine.S3, "http://127.0.0.1:1/b", "base", List.of(), true));
        asBob("GRANT SELECT ON default.t TO bob", "GRANT READ ON FILE TO bob");
        assertThatThrownBy(() -> plan("TABLE t AS mine")).hasMessageEndingWith("READ ON S3");

        asBob("GRANT SELECT ON default.t TO bob", "GRANT READ ON S3 TO bob");
        assertThat(refusal("TABLE t AS mine")).isEmpty();
    }

    @Test
    void nothingComesWithoutTheProfileThatLimitsIt() {
        saved = saved.with(directory("CREATE SETTINGS PROFILE reading SETTINGS readonly = 1",
                "CREATE USER ann SETTINGS PROFILE 'reading'", "CREATE ROLE r SETTINGS PROFILE 'default'"));

        assertThat(refusal("TABLE system.users")).startsWith("User ann has the settings profile reading, which does");
        assertThat(refusal("TABLE system.users, TABLE system.settings_profiles") + refusal("TABLE system.roles"))
                .isEmpty();
        assertThat(plan("TABLE system.users SETTINGS skip_unresolved_access_dependencies = 1").after()
                .directory()
                .users()
                .get("ann")
                .orElseThrow()
                .settings()
                .profiles()).isEmpty();
    }

    @Test
    void aDroppedUserComesBackUnderItsPoliciesProfilesAndQuotas() {
        Directories users = new Directories().admin("CREATE USER ann, bob",
                "CREATE ROW POLICY p ON default.t USING p = 1 AS RESTRICTIVE TO ann, bob",
                "CREATE SETTINGS PROFILE reading SETTINGS readonly = 1 TO ann",
                "CREATE QUOTA q FOR INTERVAL 1 HOUR MAX queries = 1 TO ALL EXCEPT ann");
        saved = saved.with(users.directory);
        present = present.with(users.admin("DROP USER ann").directory);

        for (String what : List.of("ALL", "TABLE system.users")) {
            assertThat(plan(what).after().directory().entities().filter(each -> !(each instanceof StoredUser)))
                    .containsExactlyElementsOf(
                            saved.directory().entities().filter(each -> !(each instanceof StoredUser)).toList());
            assertThat(notices(what)).isEmpty();
        }
        assertThat(notices("TABLE system.users SETTINGS update_access_entities_dependents = 0"))
                .contains("Settings profile reading no longer names ann");
        present = Catalog.EMPTY;
        assertThat(notices("TABLE system.users")).contains("Row policy p ON default.t no longer names ann, bob");
    }

    @Test
    void theConfigurationKeepsItsNames() {
        Directories elsewhere = new Directories();
        elsewhere.config = new AccessConfig(Map.of("default", Identity.Configured.unrestricted("default", true)), false,
                false);
        saved = saved.with(elsewhere.admin("CREATE ROLE etl").directory);

        assertThat(notices("ALL")).isEqualTo("Role etl is not restored: the configuration has that name");
        assertThat(plan("ALL").after().directory().isEmpty()).isTrue();
    }
}
