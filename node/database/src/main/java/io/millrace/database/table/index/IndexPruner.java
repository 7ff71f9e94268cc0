package io.millrace.database.table.index;

import io.millrace.sql.expression.Bound;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingKey;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.ScanFilter;
import io.millrace.sql.table.ScanRequest;
import io.millrace.storage.part.IndexRecipe;
import io.millrace.storage.part.TableColumn;
import io.millrace.storage.part.TableLayout;
import io.millrace.storage.table.GranulePruner;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.storage.table.VisiblePart;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Skips the granules in which, by the indexes, no row passes a query's filter. Owned by the query's thread. */
public final class IndexPruner implements GranulePruner {

    private static final Pattern NAME = Pattern.compile("\\G\\s*(?:(\\w+)|`([^`]+)`|'([^']+)'|\"([^\"]+)\")\\s*,?");
    /** Aliases of aliases can make a filter of any size. */
    private static final int MAX_GOALS = 2000;

    private final GranulePruner first;
    private final List<String> usedNames = new ArrayList<>();
    private final Optional<GranuleCheck> check;
    private int goalCount;

    /**
     * @param first    is asked before any summary is read
     * @param isUsable whether the stored values of a column may decide
     */
    public IndexPruner(GranulePruner first, TableLayout layout, ScanRequest request, QueryContext context,
            Predicate<TableColumn> isUsable) {
        this.first = first;
        List<IndexCursor<?>> cursors = new ArrayList<>();
        ScanFilter filter = request.filter().orElse(null);
        if (filter != null && isEnabled(request, context)) {
            List<String> ignored = names(QuerySettings.IGNORE_DATA_SKIPPING_INDICES, context);
            for (IndexRecipe recipe : layout.indexes()) {
                if (recipe instanceof SkipIndex index && !ignored.contains(index.name()) && index.isValidIn(context)
                        && index.columns().stream().allMatch(isUsable)) {
                    cursors.add(new IndexCursor<>(index, index.type(),
                            new IndexedExpressions(index.expressions(), filter.columns(), context)));
                }
            }
        }
        this.check = filter == null ? Optional.empty() : checkOf(new Goal(filter.condition(), false), cursors);
    }

    private static boolean isEnabled(ScanRequest request, QueryContext context) {
        return context.settings().get(QuerySettings.USE_SKIP_INDEXES)
                && (!request.isFinal() || context.settings().get(QuerySettings.USE_SKIP_INDEXES_IF_FINAL));
    }

    private static List<String> names(SettingKey<String> setting, QueryContext context) {
        String text = context.settings().get(setting);
        List<String> names = NAME.matcher(text)
                .results()
                .flatMap(match -> IntStream.rangeClosed(1, match.groupCount()).mapToObj(match::group))
                .filter(Objects::nonNull)
                .toList();
        if (names.isEmpty() && !text.isEmpty()) {
            throw new UserException(ErrorCode.CANNOT_PARSE_TEXT,
                    "Setting " + setting + " must list names of indexes, not '" + text + "'");
        }
        return names;
    }

    /** Of the indexes that the filter can use. */
    public Set<String> usedNames() {
        return Set.copyOf(usedNames);
    }

    /** @throws UserException INDEX_NOT_USED for an index in {@code force_data_skipping_indices} that the filter has no use for */
    public void requireForced(ScanRequest request, QueryContext context) {
        for (String name : names(QuerySettings.FORCE_DATA_SKIPPING_INDICES, context)) {
            if (isEnabled(request, context) && !usedNames.contains(name)) {
                throw new UserException(ErrorCode.INDEX_NOT_USED,
                        "The query does not use index " + name + ", which force_data_skipping_indices requires");
            }
        }
    }

    private Optional<GranuleCheck> checkOf(Goal goal, List<IndexCursor<?>> candidates) {
        if (candidates.isEmpty() || ++goalCount > MAX_GOALS) {
            return Optional.empty();
        }
        if (goal.function().equals("not")) {
            return checkOf(new Goal(goal.condition().children().getFirst(), !goal.isNegated()), candidates);
        }
        List<GranuleCheck> required = new ArrayList<>();
        List<IndexCursor<?>> others = new ArrayList<>();
        candidates.forEach(cursor -> cursor.test(goal).ifPresentOrElse(found -> {
            required.add(found);
            usedNames.add(cursor.index().name());
        }, () -> others.add(cursor)));
        if (goal.asks("and", "or")) {
            required.addAll(checksOfArguments(goal, others));
        } else if (goal.asks("or", "and")) {
            int usedBefore = usedNames.size();
            List<GranuleCheck> ways = checksOfArguments(goal, others);
            if (ways.size() == goal.condition().children().size()) {
                required.add((part, granule) -> ways.stream().anyMatch(way -> way.mayMatch(part, granule)));
            } else {
                usedNames.subList(usedBefore, usedNames.size()).clear();
            }
        }
        return required.isEmpty() ? Optional.empty()
                : Optional.of((part, granule) -> required.stream().allMatch(each -> each.mayMatch(part, granule)));
    }

    private List<GranuleCheck> checksOfArguments(Goal goal, List<IndexCursor<?>> candidates) {
        List<GranuleCheck> checks = new ArrayList<>();
        for (Bound argument : goal.condition().children()) {
            checkOf(new Goal(argument, goal.isNegated()), candidates).ifPresent(checks::add);
        }
        return checks;
    }

    @Override
    public List<VisiblePart> parts(PartSnapshot snapshot) {
        return first.parts(snapshot);
    }

    @Override
    public int[] granules(VisiblePart part) {
        int[] granules = first.granules(part);
        return check.isEmpty() ? granules
                : Arrays.stream(granules).filter(granule -> check.get().mayMatch(part.stored(), granule)).toArray();
    }

    @Override
    public boolean mayMatch(VisiblePart part) {
        return first.mayMatch(part);
    }

    @Override
    public boolean mayMatch(VisiblePart part, int granule) {
        return first.mayMatch(part, granule) && (check.isEmpty() || check.get().mayMatch(part.stored(), granule));
    }
}
