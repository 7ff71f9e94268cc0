package io.millrace.folders.plan;

import io.millrace.catalog.definition.CatalogColumn;
import io.millrace.catalog.definition.TableSetting;
import io.millrace.folders.applied.Applied;
import io.millrace.folders.definition.Definition;
import io.millrace.folders.definition.Property;
import io.millrace.ingest.settings.DebeziumSettings;
import io.millrace.ingest.settings.ReadSettings;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Compares three states of an object that the cluster has: its file, what was last applied, and the cluster. That tells which differences
 * are the folder's to change. Immutable once it is constructed.
 */
final class ObjectComparison {
    private static final int SHOWN_CHARS = 200;

    private final Wanted wanted;
    private final Optional<Applied> applied;
    private final Differences differences;
    /** By the name of a column, the name that it has had. */
    private final Map<String, String> formerColumns;
    /** What stays as the cluster has it. */
    private final Set<Property> kept = new HashSet<>();
    private final List<Remark> remarks = new ArrayList<>();

    /**
     * @param isOfMirror whether a mirror maintains the object
     * @param followsView whether a view gives it its columns
     * @throws UserException if the file changes what no statement may change
     */
    ObjectComparison(Differences differences, Definition actual, Optional<Applied> applied,
            Map<String, String> formerColumns, boolean isOfMirror, boolean followsView, boolean overwrites) {
        this.wanted = differences.wanted();
        this.applied = applied;
        this.differences = differences;
        this.formerColumns = Map.copyOf(formerColumns);
        if (!wanted.definition().settings().containsKey(ReadSettings.PAUSED)
                && applied.filter(last -> last.wasApplied(Differences.PAUSE, "1")).isEmpty()) {
            kept.add(Differences.PAUSE);
        }
        Set<Property> different = differences.from(actual);
        if (different.isEmpty()) {
            return;
        }
        Map<Property, String> written = wanted.definition().withoutSecrets().properties();
        Map<Property, String> stored = actual.withoutSecrets().properties();
        if (different.contains(Property.Kind.KIND.only())) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "In the cluster, " + wanted.object() + " is " + stored.get(Property.Kind.KIND.only())
                            + ", and the file declares " + written.get(Property.Kind.KIND.only())
                            + ". Give the new one another name, or drop the old one first");
        }
        Collection<String> renamed = renamesIn(actual).values();
        for (Property property : different) {
            if (isOfMirror && isMaintainedByMirror(property)) {
                keepForMirror(property, written.get(property));
            } else if (followsView && property.is(Property.Kind.COLUMN)) {
                kept.add(property);
            } else if (property.equals(Differences.PAUSE) && kept.contains(property)) {
                if (applied.filter(last -> last.has(Applied.Flag.PAUSED)).isEmpty()) {
                    remark(Remark.Kind.DRIFT, wanted.object() + " was paused by hand, and stays so.");
                }
            } else if (!(property.is(Property.Kind.COLUMN) && renamed.contains(property.name()))) {
                judge(property, written.get(property), stored.get(property), overwrites);
            }
        }
    }

    private void judge(Property property, @Nullable String written, @Nullable String stored, boolean overwrites) {
        boolean isKnown = applied.filter(last -> last.knows(property)).isPresent();
        if (stored == null) {
            if (isKnown && !applied.orElseThrow().has(Applied.Flag.CHANGING)) {
                conflict("In " + wanted.object() + ", " + property + " was removed by hand",
                        overwrites || property.isElement());
            }
        } else if (written == null && !isKnown) {
            boolean isRemoved = applied.isEmpty() ? !property.isElement() && !property.is(Property.Kind.KEY)
                    : overwrites && !property.is(Property.Kind.COLUMN);
            if (!isRemoved) {
                kept.add(property);
                remark(Remark.Kind.DRIFT, "In " + wanted.object() + ", " + property
                        + " is not of this folder, and stays: " + shown(stored));
            }
        } else if (applied.filter(last -> !last.isOwn(property, stored)).isPresent()) {
            conflict("In " + wanted.object() + ", " + property + " was changed by hand to: " + shown(stored),
                    overwrites);
        }
    }

    private void conflict(String what, boolean isUndone) {
        if (isUndone) {
            remark(Remark.Kind.DRIFT, what + ". The steps undo that.");
        } else {
            remark(Remark.Kind.STOP, what + ". To keep that, write it into " + wanted.declared().places().start().path()
                    + ". To undo it, add --overwrite.");
        }
    }

    static boolean isMaintainedByMirror(Property property) {
        return property.isOfLayout() || property.is(Property.Kind.COLUMN, Property.Kind.QUERY, Property.Kind.TARGET)
                || (property.is(Property.Kind.SETTING)
                        && Set.of(DebeziumSettings.HISTORY, DebeziumSettings.STATE, DebeziumSettings.VIEW,
                                TableSetting.ALLOW_NULLABLE_KEY.settingName()).contains(property.name()));
    }

    private void keepForMirror(Property property, @Nullable String written) {
        kept.add(property);
        if (applied.filter(last -> written != null && last.knows(property) && !last.isOwn(property, written))
                .isPresent()) {
            remark(Remark.Kind.NOTE, wanted.object() + " follows the source of its mirror, so the file's change of "
                    + property + " is not applied.");
        }
    }

    private void remark(Remark.Kind kind, String text) {
        remarks.add(new Remark(kind, wanted.object(), text));
    }

    private static String shown(String value) {
        String line = value.replaceAll("\\s*\\n\\s*", " ");
        return line.length() <= SHOWN_CHARS ? line : line.substring(0, SHOWN_CHARS) + "…";
    }

    Wanted wanted() {
        return wanted;
    }

    Optional<Applied> applied() {
        return applied;
    }

    List<Remark> remarks() {
        return List.copyOf(remarks);
    }

    boolean keeps(Property property) {
        return kept.contains(property);
    }

    /** Returns what is still to be changed in a state of the object. */
    Set<Property> openIn(Definition now) {
        return differences.from(now)
                .stream()
                .filter(property -> !kept.contains(property))
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    /** Whether the columns that both have stand in the order of the file. */
    boolean isInOrder(Definition now) {
        Function<Definition, List<String>> shared = each -> each.columns()
                .stream()
                .map(CatalogColumn::name)
                .filter(name -> now.column(name).isPresent() && wanted.definition().column(name).isPresent())
                .filter(name -> !now.hasAdded(name) && !keeps(Property.Kind.COLUMN.named(name)))
                .toList();
        return shared.apply(now).equals(shared.apply(wanted.definition()));
    }

    /**
     * Returns, by their new names, the columns that still have their former ones. The new name may be there already: as the alias that
     * bridges a rename, or in a table without rows, which gets the new column before it loses the old.
     */
    Map<String, String> renamesIn(Definition now) {
        Map<String, String> renames = new TreeMap<>();
        formerColumns.forEach((name, former) -> {
            boolean isDeclared = wanted.definition().column(former).isPresent();
            if (now.column(former).isEmpty() || wanted.definition().column(name).isEmpty()) {
                return;
            }
            if (now.column(name).isEmpty() && isDeclared) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS, "Column '" + name + "' is renamed from " + former
                        + ", which the file declares too. Apply the rename first, and add the new column afterwards");
            }
            if (!isDeclared && (!TableSteps.hasRows(now)
                    || now.column(name).map(column -> isAliasOf(column, former)).orElse(true))) {
                renames.put(name, former);
            }
        });
        return renames;
    }

    private static boolean isAliasOf(CatalogColumn column, String other) {
        return column.written().defaultKind() == DdlStatement.DefaultKind.ALIAS
                && Expression.Identifier.of(other).equals(column.written().defaultExpression());
    }
}
