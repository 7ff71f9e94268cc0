package io.millrace.deploy;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.values.type.DataType;
import io.millrace.values.type.time.DateType;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.constantpool.FieldRefEntry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Checks three rules of CONTRIBUTING.md in the byte code of the product: no decision by text, no argument that travels in a
 * {@code ScopedValue}, and no use of Kafka's time of day. Each exception is listed here with its reason. An entry that is no longer needed
 * fails the test too.
 */
final class CodeRulesTest {
    /** The keys are methods, or classes whose every method may decide by text. */
    private static final Map<String, String> ALLOWED_TEXT_DECISIONS = Map.ofEntries(
            // Another program gives only a text.
            entry("MirrorDiagnosis.questionOfConsumer",
                    "the error of a consumer comes from other nodes as text, and has a constant of ours"),
            entry("ConfigFiles.withoutText", "the XML parser has one exception for all errors"),
            entry("TlsOptions.explainLast", "the JDK's TLS exceptions have no codes"),
            entry("NativeReader.withoutZones", "the Native format names types by text, with or without zones"),
            entry("ServerTables.settings", "ClickHouse marks an obsolete setting only in its description"),
            entry("NodeChecks.isInRescueMode", "/ready answers a client with lines of text"),
            entry("Examination.skipped", "a denial names its grant to a client only in its text"),
            // Release 0.4 stores or sends only a text.
            entry("TopicChange.of", "a ledger keeps a change of its topic as the reason of a gap"),
            entry("Gap.isTruncation", "a ledger keeps a truncation of its topic as the reason of a gap"),
            entry("TableSeek.apply", "a ledger keeps the token of a seek in the reason of a gap"),
            entry("Refreshes.new", "the znode of a view keeps a cancellation as an error's text"),
            entry("Job.isRolledBack", "the znode of a job keeps a rollback as the text of its warning"),
            entry("ReusedUuids.idsIn", "the DDL log has SQL, which may be of a later release"),
            entry("ConsumerShare.isHeldBack", "a node sends only the reason of a consumer's state"),
            entry("PartitionShare.isNamedIn", "a node sends only the text of a consumer's error"),
            entry("NodeValues.isCall", "a fragment asks for a shard's own value by its SQL"),
            entry("ShardBinding.ownValue", "a fragment asks for a shard's own value by its SQL"),
            // The text itself is the subject.
            entry("ArrayType.text", "writes the text of a Nested from that of its tuple"),
            entry("CallBinder.inScope", "words a message, which must not quote the query twice"),
            entry("LostGrant.named", "offers the grant that a shown error names"),
            entry("PlanText.markdown", "chooses a fence that is longer than any run of backticks in a statement"),
            entry("SecretText", "masks secrets, also in SQL that cannot be parsed"),
            entry("TypedStatement.wantsData", "the client reads what the user types before a node parses it"),
            entry("ResultPrinter.load", "the client reads what the user types before a node parses it"),
            entry("Tutorial.text", "takes statements from the tutorial's page"),
            entry("Training.run", "takes statements from the tutorial's page"));

    private static final Map<String, String> ALLOWED_SCOPED_VALUES = Map.ofEntries(
            entry("Allowance.CURRENT", "belongs to a whole statement: its limits"),
            entry("Invoker.INITIATOR", "belongs to a whole statement: its user"),
            entry("CurrentCatalog.OWNER", "belongs to a whole statement: the table for which the node sends it"),
            entry("ClusterTask.CURRENT", "belongs to the whole run of one change of an ON CLUSTER statement"),
            entry("FileTable.INSERT", "belongs to a whole INSERT: the file that it writes"),
            entry("BlockTime.NOW", "belongs to the whole run of one block"),
            entry("CompiledView.GROWTH", "belongs to the whole run of one block"),
            entry("CompiledView.POOL", "belongs to the whole run of one block"),
            entry("PoolSlot.POOL", "is a property of the thread: its pool"),
            entry("MaterializedViewEngine.IS_NAMING", "is a property of the thread: it ends a recursion"));

    /** These modules are no part of the product, and not on this module's class path. */
    private static final Set<String> TOOLS = Set.of("jmh", "cluster-tests");
    private static final Pattern MODULE = Pattern.compile("<module>(.+?)</module>");

    private static List<ClassModel> product = List.of();

    @BeforeAll
    static void readProduct() throws IOException {
        product = classesOfModule(Path.of("..")).toList();
    }

    @Test
    void decidesByTextOnlyWhereAReasonIsListed() {
        Stream<String> places = product.stream().flatMap(type -> TextDecisions.in(type).stream()).map(method -> {
            String type = method.substring(0, method.indexOf('.'));
            return ALLOWED_TEXT_DECISIONS.containsKey(type) ? type : method;
        });

        assertThat(places.distinct())
                .as("methods that decide by a message, a reason, SQL or the text of a type")
                .containsExactlyInAnyOrderElementsOf(ALLOWED_TEXT_DECISIONS.keySet());
    }

    @Test
    void hasAScopedValueOnlyWhereAReasonIsListed() {
        assertThat(product.stream().flatMap(CodeRulesTest::scopedValuesIn))
                .containsExactlyInAnyOrderElementsOf(ALLOWED_SCOPED_VALUES.keySet());
    }

    /** The demo's broker is Kafka itself, and stamps messages. */
    @Test
    void runsKafkasNetworkCodeOnASteadyClock() {
        assertThat(product.stream().filter(CodeRulesTest::readsKafkasTimeOfDay))
                .map(type -> type.thisClass().asSymbol().displayName())
                .containsExactlyInAnyOrder("SteadyTime", "Broker");
    }

    private static boolean readsKafkasTimeOfDay(ClassModel type) {
        return StreamSupport.stream(type.constantPool().spliterator(), false)
                .anyMatch(entry -> entry instanceof FieldRefEntry field && field.name().equalsString("SYSTEM")
                        && field.owner().asInternalName().equals("org/apache/kafka/common/utils/Time"));
    }

    @Test
    void findsEachKindOfDecisionByTextAndNothingElse() {
        ClassModel examples = read(Examples.class.getName().replace('.', '/'));

        assertThat(TextDecisions.in(examples)).map(place -> place.substring(place.indexOf('.') + 1))
                .containsExactlyInAnyOrder("byMessage", "byMessageInVariable", "byTypeText", "bySubtypeText", "bySet",
                        "bySwitch", "byReason", "bySql", "inLambda");
    }

    /** The methods from {@link #hasChanged} on are harmless. */
    record Examples(String reason, String name) {
        boolean byMessage(Exception e) {
            return String.valueOf(e.getMessage()).contains("timeout");
        }

        boolean byMessageInVariable(Exception e) {
            String text = String.valueOf(e.getMessage()).toLowerCase(Locale.ROOT);
            return text.startsWith(name + ":");
        }

        boolean byTypeText(DataType type) {
            return type.text().equals("UUID");
        }

        boolean bySubtypeText(DateType type) {
            return Pattern.compile(name).matcher(type.text()).find();
        }

        boolean bySet(DataType type) {
            return Set.of("UInt8", "Bool").contains(type.text());
        }

        int bySwitch(DataType type) {
            return switch (type.text()) {
                case "Date" -> 1;
                case "Date32" -> 2;
                default -> 0;
            };
        }

        boolean byReason() {
            return reason.endsWith(name);
        }

        boolean bySql(String sql) {
            return sql.startsWith("REBUILD");
        }

        boolean inLambda(List<Examples> all) {
            return all.stream().anyMatch(each -> each.reason().matches("a|b"));
        }

        boolean hasChanged(Exception e) {
            return !reason.equals(e.getMessage());
        }

        String describes(DataType type) {
            return type.text() + (name.startsWith("_") ? reason : "");
        }
    }

    private static Stream<String> scopedValuesIn(ClassModel type) {
        return type.fields()
                .stream()
                .filter(field -> field.fieldType().equalsString(ScopedValue.class.descriptorString()))
                .map(field -> type.thisClass().asSymbol().displayName() + "." + field.fieldName().stringValue());
    }

    /** Returns the classes of a module's main source, and those of the modules that its POM lists. */
    private static Stream<ClassModel> classesOfModule(Path folder) throws IOException {
        Stream<ClassModel> classes = Stream.empty();
        Path source = folder.resolve("src/main/java");
        if (Files.isDirectory(source.resolve("io/millrace"))) {
            try (Stream<Path> files = Files.walk(source.resolve("io/millrace"))) {
                classes = files.map(file -> source.relativize(file).toString().replace('\\', '/'))
                        .filter(file -> file.endsWith(".java") && !file.endsWith("package-info.java"))
                        .toList()
                        .stream()
                        .flatMap(file -> withNested(read(file.substring(0, file.length() - ".java".length()))));
            }
        }
        for (String module : MODULE.matcher(Files.readString(folder.resolve("pom.xml")))
                .results()
                .map(match -> match.group(1))
                .filter(name -> !TOOLS.contains(name))
                .distinct()
                .toList()) {
            classes = Stream.concat(classes, classesOfModule(folder.resolve(module)));
        }
        return classes;
    }

    private static Stream<ClassModel> withNested(ClassModel host) {
        return Stream.concat(Stream.of(host),
                host.findAttribute(Attributes.nestMembers())
                        .stream()
                        .flatMap(nest -> nest.nestMembers().stream())
                        .map(member -> read(member.asInternalName())));
    }

    private static ClassModel read(String internalName) {
        try (InputStream in = CodeRulesTest.class.getResourceAsStream("/" + internalName + ".class")) {
            if (in == null) {
                throw new IllegalStateException(internalName + " is not on the class path of the module deploy");
            }
            return ClassFile.of().parse(in.readAllBytes());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
