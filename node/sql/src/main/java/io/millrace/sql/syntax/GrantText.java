package io.millrace.sql.syntax;

import io.millrace.sql.syntax.AccessStatement.GrantElement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Writes the privileges and targets of GRANT, REVOKE and CHECK GRANT. Pure. */
final class GrantText {
    private GrantText() {}

    /** Neighbours share their target, and the columns of a privilege their parentheses. */
    static String of(List<GrantElement> elements) {
        return AccessText.runs(elements, each -> List.of(target(each), each.isOnBareName()))
                .stream()
                .map(run -> privileges(run) + " ON " + target(run.getFirst()))
                .collect(Collectors.joining(", "));
    }

    private static String privileges(List<GrantElement> elements) {
        List<String> texts = new ArrayList<>();
        for (List<GrantElement> run : AccessText.runs(elements,
                each -> List.of(each.privilege(), each.target().column().isPresent()))) {
            Privilege privilege = run.getFirst().privilege();
            List<String> columns = run.stream()
                    .map(each -> each.target().column())
                    .flatMap(Optional::stream)
                    .map(SqlText::identifier)
                    .toList();
            texts.add((privilege == Privilege.NONE ? "USAGE" : privilege.text())
                    + (columns.isEmpty() ? "" : "(" + String.join(", ", columns) + ")"));
        }
        return String.join(", ", texts);
    }

    private static String target(GrantElement element) {
        GrantTarget target = element.target();
        if (element.isInCurrentDatabase()) {
            return target.names().size() == 1 ? "*"
                    : SqlText.identifier(target.names().get(1)) + (target.isPrefix() ? "*" : "");
        }
        return element.isOnBareName() && target.equals(GrantTarget.ALL) ? "*" : target.text();
    }
}
