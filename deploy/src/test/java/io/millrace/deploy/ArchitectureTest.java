package io.millrace.deploy;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaPackage;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.lang.ArchRule;
import io.millrace.catalog.access.credential.Password;
import io.millrace.sql.table.TableOpener;
import io.millrace.sql.table.TableResolver;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Who may import whom. Maven's dependencies keep the modules apart; this keeps apart what Maven cannot see: the packages
 * inside a module, and libraries that arrive through another module. It lives here because this module sees all others.
 */
@Tag("architecture")
final class ArchitectureTest {
    /** The one class that takes the place of a library's; it says why. */
    private static final Path REPLACED_IN_KAFKA = Path.of("org/apache/kafka/common/network/NetworkReceive.java");

    /**
     * @param uses   the modules that it may import
     * @param layers its packages from the bottom up. A package may import those of its own layer and of the layers before it
     */
    private record MavenModule(String folder, String uses, String... layers) {
        String name() {
            return Path.of(folder).getFileName().toString();
        }

        List<String> packages(String layer) {
            return Stream.of(layer.split(" ")).map(each -> tree(name() + "." + each)).toList();
        }
    }

    private static final String BELOW_CATALOG = "coordination values storage formats ingest sql";
    private static final String BELOW_FEATURES = BELOW_CATALOG + " catalog database";
    private static final String FEATURES = " backup lake rebalance pipelines jobs incremental folders";
    private static final List<MavenModule> MODULES = List.of(
            new MavenModule("coordination", "", "disk failure failpoint meter thread", "time loop", "tls codec",
                    "znode egress",
                    "zkrecovery", "ephemeral fence table",
                    "keyvalue lease ledger member", "log", "replica ddl shard", "commit link oncluster",
                    "zookeeper embedded", "ensemble"),
            new MavenModule("replication/values", "", "error hash", "calendar", "allowance", "column", "text", "type",
                    "cast registry sort", "input"),
            new MavenModule("replication/storage", "coordination values", "part object", "call sst", "medium",
                    "rocks s3 cold",
                    "store",
                    "table",
                    "detached journal merge transfer", "replica", "quorum", "shardcommit mergescheduler",
                    "cut load move partition partrepair tier", "zkrecovery", "sweep"),
            new MavenModule("kafka-ingest/formats", "values", "compression unknown", "columnar layout avro tagged",
                    "arrow capnproto orc parquet protobuf",
                    "input output", "debezium infer", "spreadsheet"),
            new MavenModule("kafka-ingest/ingest", "coordination values storage formats", "connection budget",
                    "fetch settings",
                    "group pin",
                    "source block", "peek seek stall", "consume produce"),
            new MavenModule("node/sql", "values formats", "grammar syntax json time bulk", "settings", "access",
                    "parser",
                    "function",
                    "aggregate expression table", "spill", "window fill group", "plan", "join order fragment",
                    "operator projection rule",
                    "analysis",
                    "execution explain"),
            new MavenModule("node/catalog", BELOW_CATALOG, "access namedcollection", "definition", "definer",
                    "deadletter", "ddl"),
            new MavenModule("node/database", BELOW_CATALOG + " catalog", "file resource", "meter session", "audit",
                    "limit", "activity", "system", "table", "statement gauge cut", "refresh round", "feature"),
            new MavenModule("node/backup", BELOW_FEATURES, "place operation", "format",
                    "plan offsets load write schedule",
                    "restore", "statement", "feature"),
            new MavenModule("node/lake", BELOW_FEATURES, "api", "schema place", "data", "delete", "iceberg", "table",
                    "feature"),
            new MavenModule("node/rebalance", BELOW_FEATURES, "move", "run", "feature"),
            new MavenModule("node/jobs", BELOW_FEATURES, "state", "decision", "runner", "statement", "feature"),
            new MavenModule("node/incremental", BELOW_FEATURES, "shape", "round statement", "feature"),
            new MavenModule("node/pipelines", BELOW_FEATURES + " lake", "naming", "mirror source", "verify",
                    "proposal state",
                    "topic", "feature"),
            new MavenModule("node/folders", BELOW_FEATURES + " pipelines", "definition", "file applied", "plan",
                    "statement", "feature"),
            new MavenModule("node/api", "coordination values", "configfile http rpc terminal"),
            new MavenModule("node/client", "coordination values sql api", "login", "admin sql", "load folder",
                    "doctor pipe"),
            new MavenModule("node/server", BELOW_FEATURES + FEATURES + " api", "config",
                    "outbound", "login formatschema", "initial failpoint identity console warmup", "wire zkrecovery",
                    "http tcp rpc",
                    "health link logging",
                    "main"),
            new MavenModule("deploy", BELOW_FEATURES + FEATURES + " api client server",
                    "cli events doctor",
                    "broker zookeeper",
                    "produce local", "demo foldertest", "train", "completion"));

    private static JavaClasses production;

    @BeforeAll
    static void importProductionClasses() {
        production = new ClassFileImporter().withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
                .withImportOption(location -> !location.contains("/io/millrace/jmh/"))
                .importPackages("io.millrace");
    }

    @Test
    void modulesImportOnlyThoseBelowThem() {
        for (MavenModule module : MODULES) {
            List<String> allowed = List.of((module.name() + " " + module.uses()).split(" "));
            noImport(List.of(tree(module.name())),
                    MODULES.stream()
                            .map(MavenModule::name)
                            .filter(name -> !allowed.contains(name))
                            .map(ArchitectureTest::tree)
                            .toList());
        }
    }

    @Test
    void packagesImportNoHigherLayer() {
        for (MavenModule module : MODULES) {
            List<String> higher = new ArrayList<>();
            for (String layer : List.of(module.layers()).reversed()) {
                noImport(module.packages(layer), higher);
                higher.addAll(module.packages(layer));
            }
        }
    }

    @Test
    void everyPackageHasALayer() {
        for (MavenModule module : MODULES) {
            assertThat(production.getPackage("io.millrace." + module.name()).getSubpackages())
                    .as("the layers of %s in ArchitectureTest.MODULES", module.name())
                    .extracting(JavaPackage::getRelativeName)
                    .containsExactlyInAnyOrder(String.join(" ", module.layers()).split(" "));
        }
    }

    @Test
    void fetchingKnowsNeitherFormatsNorStorage() {
        noImport(List.of(tree("ingest.fetch")), List.of(tree("formats"), tree("storage")));
    }

    /** They may read their own resources and the streams that they are given, and may put the calling thread to sleep. */
    @Test
    void pureModulesStartNoThreadAndOpenNoFileOrSocket() {
        String[] pure = {tree("values"), tree("formats"), tree("sql")};
        check(noClasses().that()
                .resideInAnyPackage(pure)
                .should()
                .dependOnClassesThat()
                .haveNameMatching(
                        "java.nio.(file|channels).*|java.io.(File.*|RandomAccessFile)|java.util.(zip.Zip|jar.Jar)File"
                                + "|javax?.net.(.*Socket.*|URL|.*Connection|http.*)|java.lang.(Process.*|Thread.Builder.*|ref.Cleaner)"
                                + "|java.util.Timer|java.util.concurrent.*(Executor|ForkJoin|ThreadFactory|CompletableFuture|TaskScope).*"));
        check(noClasses().that()
                .resideInAnyPackage(pure)
                .should()
                .accessTargetWhere(describe("a thread is made", access -> access.getTarget()
                        .getFullName()
                        .matches("java.lang.Thread.(<init>|start|of).*|java.util.*[.]parallel.*"))));
    }

    /** The JDK's compiler can break the loops of these methods; {@code ArrayBytes} says how. */
    @Test
    void memorySegmentsAreCopiedOnlyWithLayouts() {
        check(noClasses().should()
                .accessTargetWhere(describe("a segment is written in a loop", access -> access.getTarget()
                        .getFullName()
                        .matches("java.lang.foreign.MemorySegment.(copy|copyFrom|fill)\\((?!.*ValueLayout).*"))));
    }

    @Test
    void packagesAreNamedAfterTheirModule() {
        folders().forEach(folder -> assertThat(sources(folder)).isNotEmpty()
                .filteredOn(file -> !file.equals(REPLACED_IN_KAFKA))
                .allMatch(
                        file -> file.startsWith(Path.of("io", "millrace").resolve(Path.of(folder).getFileName())),
                        "named after " + folder));
    }

    @Test
    void noTwoClassesHaveTheSameName() {
        assertThat(folders().flatMap(folder -> sources(folder).stream())
                .collect(Collectors.groupingBy(Path::getFileName))
                .values()).filteredOn(files -> files.size() > 1)
                .filteredOn(files -> !files.getFirst().endsWith("package-info.java"))
                .isEmpty();
    }

    @Test
    void simulatorsLiveInTestJars() {
        check(noClasses().should()
                .resideInAPackage("io.millrace.*.memory..")
                .orShould()
                .haveNameMatching(".*[.$](Simulated|Fake)[A-Z].*"));
    }

    @Test
    void passwordsAreComparedInOnePlace() {
        check(noClasses().that()
                .resideOutsideOfPackages(tree("server.login"), tree("server.config"),
                        tree("catalog.access.credential"))
                .should()
                .dependOnClassesThat()
                .belongToAnyOf(Password.class));
    }

    @Test
    void tablesAreOpenedInOnePlace() {
        check(noClasses().that()
                .doNotBelongToAnyOf(TableOpener.class)
                .and()
                .doNotImplement(TableResolver.class)
                .should()
                .accessTargetWhere(describe("a resolver is asked for a table",
                        access -> access.getName().equals("table")
                                && access.getTargetOwner().isAssignableTo(TableResolver.class))));
    }

    @Test
    void packagesHaveNoCycles() {
        check(slices().matching("io.millrace.(**)").should().beFreeOfCycles());
    }

    /** The launcher in this module starts a broker and a ZooKeeper server, and so is the one exception. */
    @Test
    void eachLibraryHasOneHome() {
        livesOnlyIn(List.of(tree("coordination"), tree("deploy")), "org.apache.curator..",
                "org.apache.zookeeper..");
        livesOnlyIn(List.of(tree("server.login.token")), "com.nimbusds..");
        livesOnlyIn(List.of(tree("lake")), "org.apache.iceberg..");
        livesOnlyIn(List.of(tree("lake"), "io.millrace.deploy.foldertest.."), "org.apache.avro..");
        livesOnlyIn(List.of(tree("storage.rocks")), "org.rocksdb..");
        livesOnlyIn(List.of(tree("storage.s3")), "software.amazon.awssdk.services.s3..");
        livesOnlyIn(List.of(tree("ingest"), tree("deploy")), "org.apache.kafka..", "kafka..");
        livesOnlyIn(List.of(tree("api.rpc"), tree("server.rpc"), tree("client.admin")), "io.grpc..");
    }

    @Test
    void logsThroughSlf4jOnly() {
        DescribedPredicate<JavaClass> otherLoggers = describe("another logging API", c -> c.getName()
                .startsWith("java.lang.System$Logger") || c.getPackageName().startsWith("java.util.logging")
                || c.getPackageName().startsWith("org.apache.logging"));
        check(noClasses().should().dependOnClassesThat(otherLoggers));
    }

    @Test
    void namesSayWhatAThingIs() {
        check(noClasses().should()
                .resideInAnyPackage("..util..", "..utils..", "..common..", "..impl..", "..helper..", "..misc.."));
        check(classes().that(areWrittenByHand())
                .should()
                .haveNameNotMatching(".*(Manager|Helper|Helpers|Util|Utils|Impl)$"));
    }

    @Test
    void everyPackageIsNullMarked() {
        Set<JavaPackage> packages = new LinkedHashSet<>();
        for (JavaClass type : production.that(areWrittenByHand())) {
            packages.add(type.getPackage());
        }
        assertThat(packages).isNotEmpty()
                .allSatisfy(p -> assertThat(p.isAnnotatedWith(NullMarked.class)).as(p.getName() + "/package-info.java")
                        .isTrue());
    }

    /** A package below {@code io.millrace} and those inside it. It must exist, or a rule about it would check nothing. */
    private static String tree(String name) {
        assertThat(production.containPackage("io.millrace." + name)).as("package %s exists", name).isTrue();
        return "io.millrace." + name + "..";
    }

    /** The benchmarks are built after this module, so only their sources can be checked. */
    private static Stream<String> folders() {
        return Stream.concat(MODULES.stream().map(MavenModule::folder), Stream.of("jmh"));
    }

    private static List<Path> sources(String folder) {
        Path root = Path.of("..", folder, "src", "main", "java");
        try (Stream<Path> files = Files.walk(root)) {
            return files.filter(file -> file.toString().endsWith(".java")).map(root::relativize).toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void noImport(List<String> from, List<String> to) {
        check(noClasses().that()
                .resideInAnyPackage(from.toArray(String[]::new))
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(to.toArray(String[]::new)));
    }

    private static void livesOnlyIn(List<String> homes, String... library) {
        check(noClasses().that()
                .resideOutsideOfPackages(homes.toArray(String[]::new))
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(library));
    }

    /** What ANTLR and protoc write is not held to the rules about form. */
    private static DescribedPredicate<JavaClass> areWrittenByHand() {
        return DescribedPredicate.not(resideInAnyPackage(tree("sql.grammar"), tree("api.rpc.proto")));
    }

    private static void check(ArchRule rule) {
        rule.check(production);
    }
}
