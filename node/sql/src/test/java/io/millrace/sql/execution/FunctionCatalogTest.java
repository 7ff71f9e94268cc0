package io.millrace.sql.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.sql.function.builtin.BuiltInFunctions;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FunctionCatalogTest {
    private static final Path PAGE = Path.of(System.getProperty("basedir", "."), "../../docs/reference/functions.md");
    private static final String MARK = "<!-- FunctionCatalogTest writes the rest of this page. -->\n";

    @Test
    void thePageListsAllFunctions() throws IOException {
        String page = Files.readString(PAGE).replace("\r", "");
        assertThat(page).contains(MARK);
        String current = page.substring(0, page.indexOf(MARK)) + MARK + tables();
        if (Boolean.getBoolean("docs.write")) {
            Files.writeString(PAGE, current);
        } else {
            assertThat(page).withFailMessage(
                    "docs/reference/functions.md is out of date. Write it with: mvn -Pquick -pl node/sql -am test "
                            + "-Dtest=FunctionCatalogTest -Dsurefire.failIfNoSpecifiedTests=false -Ddocs.write=true")
                    .isEqualTo(current);
        }
    }

    @Test
    void namesThatNoRegistryHasCanBeCalled() {
        for (FunctionCatalog.Listed function : FunctionCatalog.all()) {
            String name = function.name();
            if (BuiltInFunctions.registry().find(name) == null) {
                assertThat(Stream.of("1", "now(), INTERVAL 1 DAY")).as(name)
                        .anyMatch(arguments -> isKnown("`" + name + "`(" + arguments + ")"));
            }
        }
        assertThat(isKnown("notInventedYet(1)")).isFalse();
    }

    private static boolean isKnown(String call) {
        try {
            return Blocks.of("SELECT " + call).rowCount() > 0;
        } catch (UserException e) {
            return e.code() != ErrorCode.UNKNOWN_FUNCTION;
        }
    }

    /** A table for each category, with a row for each first letter. */
    private static String tables() {
        Map<String, String> aliases = FunctionCatalog.all()
                .stream()
                .filter(FunctionCatalog.Listed::isAlias)
                .collect(Collectors.groupingBy(FunctionCatalog.Listed::mainName,
                        Collectors.mapping(FunctionCatalog.Listed::name, Collectors.joining("`, `", " (`", "`)"))));
        Map<String, Map<Character, List<String>>> categories = new TreeMap<>();
        FunctionCatalog.all()
                .stream()
                .filter(f -> !f.isAlias())
                .sorted(Comparator.comparing(FunctionCatalog.Listed::name, String.CASE_INSENSITIVE_ORDER))
                .forEach(f -> categories.computeIfAbsent(f.category(), _ -> new TreeMap<>())
                        .computeIfAbsent(Character.toUpperCase(f.name().charAt(0)), _ -> new ArrayList<>())
                        .add("`" + f.name() + "`" + aliases.getOrDefault(f.name(), "")));
        StringBuilder out = new StringBuilder();
        categories.forEach((category, rows) -> {
            out.append("\n### " + category + "\n\n| | Functions |\n|---|---|\n");
            rows.forEach((letter, names) -> out.append("| " + letter + " | " + String.join(", ", names) + " |\n"));
        });
        return out.toString();
    }
}
