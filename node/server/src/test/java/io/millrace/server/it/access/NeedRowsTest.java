package io.millrace.server.it.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.AlterAction;
import io.millrace.sql.syntax.PartitionCommand;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.syntax.SyntaxTrees;
import io.millrace.sql.syntax.SystemAction;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The rows that {@link NeedCases} runs leave nothing out, and the manual has them. */
final class NeedRowsTest {
    private static final Path PAGE = Path.of("../../docs/reference/privileges.md");
    private static final String FIRST = "<!-- NeedRowsTest writes the tables from here -->\n";
    private static final String LAST = "<!-- to here -->\n";

    @Test
    void everyKindOfStatementHasARow() throws IOException {
        Set<Object> covered = new HashSet<>();
        for (String act : acts().filter(each -> !each.startsWith("RPC ")).toList()) {
            SyntaxTrees.nodes(SqlParser.parse(act).statement()).forEach(node -> {
                covered.add(node.getClass());
                if (node instanceof Statement.SystemCommand command) {
                    covered.add(command.action());
                } else if (node instanceof Statement.Kill kill) {
                    covered.add(kill.target());
                }
            });
        }
        Stream<Object> kinds = Stream
                .<Stream<?>> of(kindsOf(Statement.class), kindsOf(AlterAction.class), kindsOf(PartitionCommand.class),
                        Stream.of(SystemAction.values()), Stream.of(Statement.KillTarget.values()))
                .flatMap(each -> each);
        assertThat(kinds.filter(kind -> !covered.contains(kind))).as("without a row in rights/needs.txt").isEmpty();
    }

    private static Stream<Class<?>> kindsOf(Class<?> type) {
        return type.isSealed() ? Stream.of(type.getPermittedSubclasses()).flatMap(NeedRowsTest::kindsOf)
                : Stream.of(type);
    }

    @Test
    void everyMethodOfTheAdminRpcHasARow() throws IOException {
        List<String> declared = new ArrayList<>();
        try (Stream<Path> files = Files.walk(Path.of("../api/src/main/protobuf"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Pattern.compile("(?m)^service (\\w+)")
                        .matcher(Files.readString(file))
                        .results()
                        .forEach(found -> declared.add(found.group(1)));
            }
        }
        assertThat(
                NeedRow.SERVICES.stream().map(ServiceDescriptor::getName).map(name -> name.replaceFirst(".*\\.", "")))
                .containsExactlyInAnyOrderElementsOf(declared);
        assertThat(acts().flatMap(act -> NeedRow.methodOf(act).stream()).map(MethodDescriptor::getFullMethodName))
                .containsAll(NeedRow.SERVICES.stream()
                        .flatMap(service -> service.getMethods().stream())
                        .map(MethodDescriptor::getFullMethodName)
                        .toList());
    }

    private static Stream<String> acts() throws IOException {
        return NeedRow.all().stream().flatMap(row -> row.acts().stream());
    }

    @Test
    void theManualHasTheRows() throws IOException {
        StringBuilder tables = new StringBuilder();
        String topic = "";
        for (NeedRow row : NeedRow.all().stream().filter(each -> !each.noted("ends").contains("48")).toList()) {
            if (!row.topic().equals(topic)) {
                topic = row.topic();
                tables.append("\n### ").append(topic).append("\n\n| To run | Grant |\n|---|---|\n");
            }
            tables.append("| ")
                    .append(cell(row.acts().stream().map(act -> act.replaceFirst("^(RPC \\w+).*", "$1"))))
                    .append(" | ")
                    .append(cell(Stream.concat(row.noted("given").stream(), row.noted("needs").stream())))
                    .append(" |\n");
        }
        String page = Files.readString(PAGE);
        String current = page.substring(0, page.indexOf(FIRST)) + FIRST + tables + "\n"
                + page.substring(page.indexOf(LAST));
        if (Boolean.getBoolean("docs.write")) {
            Files.writeString(PAGE, current);
        } else {
            assertThat(page)
                    .withFailMessage(
                            "docs/reference/privileges.md is out of date. Run this test with -Ddocs.write=true")
                    .isEqualTo(current);
        }
    }

    private static String cell(Stream<String> lines) {
        return lines.map(line -> "`" + line + "`").reduce((above, below) -> above + "<br>" + below).orElse("nothing");
    }
}
