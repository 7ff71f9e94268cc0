package io.millrace.incremental.shape;

import io.millrace.catalog.definer.DefinerNeeds;
import io.millrace.catalog.definer.Definers;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.sql.access.Principal;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.RefreshClause;
import io.millrace.sql.syntax.SqlText;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * An incremental view as one catalog defines it, checked with the rights of its definer.
 *
 * @param result its hidden table
 * @param key the positions of the columns by which the rows of that table replace each other
 * @param receiver the table after TO, unless that is a {@code lake}
 * @param immutable the condition for stored rows that stay as they are
 */
public record ViewDefinition(TableEntry view, TableEntry result, ViewShape shape, List<Integer> key,
        Optional<ChangeReceiver> receiver, Optional<LakeReceiver> lake, Optional<Expression> immutable) {

    public ViewDefinition {
        key = List.copyOf(key);
    }

    /** @throws UserException why the view cannot run */
    public static ViewDefinition of(TableEntry view, Catalog catalog, Planning planning, Definers definers) {
        Principal definer = definers.of(view);
        RefreshClause clause = view.refresh().orElseThrow();
        try {
            TableEntry result = catalog.require(view.target().orElseThrow());
            ViewShape shape = planning.shapeOf(view.query().orElseThrow(), definer);
            if (shape.sources().stream().anyMatch(source -> source.uuid().equals(result.uuid()))) {
                throw new UserException(ErrorCode.INFINITE_LOOP, "View " + view.name() + " cannot read itself");
            }
            List<Integer> key = ResultTable.keyOf(shape, Objects.requireNonNull(result.storage().orderBy()));
            new ViewTableColumns(result, shape, key).checkKey();
            List<String> keyNames = key.stream().map(position -> shape.columns().field(position).name()).toList();
            // This comes first, since a refusal shows something of the table.
            clause.changesTo().ifPresent(name -> DefinerNeeds.requireChanges(definer, name, catalog, List.of()));
            Optional<LakeReceiver> lake = clause.changesTo()
                    .map(catalog::require)
                    .filter(table -> table.kind() == TableKind.ICEBERG)
                    .map(table -> {
                        DefinerNeeds.requireOwnership(definer, table.name());
                        return LakeReceiver.of(table, keyNames, planning.tables());
                    });
            Optional<ChangeReceiver> receiver = clause.changesTo().filter(_ -> lake.isEmpty()).map(name -> {
                ChangeReceiver found = ChangeReceiver.of(name, catalog, shape, keyNames, planning);
                DefinerNeeds.requireChanges(definer, name, catalog, found.columns(shape.columns()));
                return found;
            });
            Optional<Expression> immutable = Optional
                    .ofNullable(Objects.requireNonNull(clause.incremental()).immutable());
            immutable.ifPresent(condition -> ResultTable.checkImmutable(condition, shape, planning));
            ViewDefinition definition = new ViewDefinition(view, result, shape, key, receiver, lake, immutable);
            if (definition.keepsRows() && !shape.key().containsAll(key)) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS, "With IMMUTABLE WHERE, this view needs ORDER BY "
                        + ResultTable.listed(shape.keyNames())
                        + " and no further column. An update of that column would put a second row beside the immutable one");
            }
            return definition;
        } catch (UserException e) {
            throw Definers.explained(view, e);
        }
    }

    /** Differs whenever the stored result may not be what this definition gives for the same rows. */
    public String fingerprint() {
        String texts = String.join("\n", shape.fingerprint(), ResultTable.listed(shape.columns().names()),
                SqlText.format(view.query().orElseThrow()),
                immutable.map(SqlText::format).orElse(""),
                columns().identity());
        return UUID.nameUUIDFromBytes(texts.getBytes(StandardCharsets.UTF_8)).toString();
    }

    public ViewTableColumns columns() {
        return new ViewTableColumns(result, shape, key);
    }

    /** Whether it has IMMUTABLE WHERE with another condition than 0. */
    public boolean keepsRows() {
        return immutable.filter(condition -> !SqlText.format(condition).equals("0")).isPresent();
    }

    /** Whether a {@link #receiverId} was made while the view had the hidden table that it has now. A RESTORE gives it another. */
    public boolean isOfThisResult(String receiverId) {
        return receiverId.startsWith(result.uuid().toString());
    }

    /** Stands for the table that gets the changes, and for the columns on both sides. With another one it needs all rows. It is empty without a {@link #receiver}. */
    public String receiverId() {
        return receiver.map(found -> result.uuid() + " " + found.storing().uuid() + shape.columns()
                .names()
                .stream()
                .filter(found::takes)
                .map(name -> " " + columns().stored(name).orElseThrow().id() + ">"
                        + found.storing()
                                .column(name)
                                .map(column -> column.id() + ":" + column.type().text())
                                .orElse(""))
                .collect(Collectors.joining())).orElse("");
    }
}
