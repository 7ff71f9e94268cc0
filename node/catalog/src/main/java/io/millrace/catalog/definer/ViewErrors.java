package io.millrace.catalog.definer;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.sql.access.Principal;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Which errors a writer sees of the views that its rows feed. The error of a view can quote all that the view reads, so its text is only
 * for users who could have written the view. Any thread.
 */
public record ViewErrors(Principal writer, Catalog catalog) {
    private static final Logger LOG = LoggerFactory.getLogger(ViewErrors.class);

    /** As the cause of an error, says in which views it came about. */
    private static final class InViews extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private final String viewPath;

        InViews(String viewPath, UserException cause) {
            super(viewPath, cause, false, false);
            this.viewPath = viewPath;
        }

        Stream<String> ids() {
            return Stream.of(viewPath.split("/", -1));
        }
    }

    /** For the statement that this thread runs. */
    public static ViewErrors ofStatement(Catalog catalog) {
        return new ViewErrors(Invoker.current(), catalog);
    }

    /** @param viewPath the UUIDs of the views, and of Buffer and Distributed tables between them, joined by {@code /} */
    public static UserException inViews(String viewPath, String message, UserException cause) {
        return new UserException(cause.code(), message, new InViews(viewPath, cause));
    }

    /** The error itself, or one with only its code and perhaps the view's name. Then the node's log has the text. */
    public UserException shown(UserException e) {
        List<Optional<TableEntry>> others = Stream.<Throwable> iterate(e, Objects::nonNull, Throwable::getCause)
                .flatMap(cause -> cause instanceof InViews views ? views.ids() : Stream.empty())
                .map(id -> catalog.tables().filter(table -> table.uuid().toString().equals(id)).findFirst())
                .filter(view -> view.filter(this::couldWrite).isEmpty())
                .toList();
        if (others.isEmpty() || writer.isUnrestricted()) {
            return e;
        }
        LOG.warn("An insert of user {} has failed in a view of another: {}", writer.user(), e.describe());
        return new UserException(e.code(),
                others.getLast()
                        .filter(view -> writer.maySee(view.database(), view.name().name()))
                        .map(view -> "Materialized view " + view.name())
                        .orElse("A materialized view")
                        + " has failed on this insert. It runs with other rights than those of "
                        + writer.user() + ", so the reason is only in the log of the node");
    }

    private boolean couldWrite(TableEntry view) {
        try {
            PrivilegeEscalation.requireMayActAs(writer, view);
            return true;
        } catch (UserException denial) {
            return false;
        }
    }
}
