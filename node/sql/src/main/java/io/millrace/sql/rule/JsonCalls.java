package io.millrace.sql.rule;

import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.CallOrigin;
import io.millrace.sql.expression.Parts;
import io.millrace.sql.expression.Substitution;
import io.millrace.sql.function.Argument;
import io.millrace.sql.function.FunctionBinder;
import io.millrace.sql.function.FunctionDefinition;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.json.JsonSpans;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.string.StringType;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The calls of JSON functions in the expressions of one step, by the text that they read. It rewrites the calls of a text to take their
 * values from the {@link JsonSpans} of one pass. That pass is a shared part of the expressions, so it is evaluated once. Used by one thread.
 */
final class JsonCalls {
    /**
     * One call. {@code JSONExtractString(JSONExtractRaw(t, 'a'), 'b')} reads the path a.b of the text t.
     *
     * @param enclosing the paths of such calls of JSONExtractRaw, innermost call first
     */
    private record Use(Bound text, List<String> path, List<List<String>> enclosing, CallOrigin.BuiltIn origin) {}

    private final QueryContext context;
    private final Map<Bound, Use> uses = new LinkedHashMap<>();
    /** By text: the expression that has its spans. */
    private final Map<Bound, Bound> passes = new HashMap<>();
    private final Substitution rewriting = new Substitution(this::atSpan);

    JsonCalls(List<Bound> expressions, QueryContext context) {
        this.context = context;
        Set<Bound> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        for (Deque<Bound> left = new ArrayDeque<>(expressions); !left.isEmpty();) {
            Bound part = left.removeFirst();
            if (part instanceof Bound.Slot || part instanceof Bound.Constant || !seen.add(part)) {
                continue;
            }
            Use use = useOf(part);
            if (use == null) {
                left.addAll(part.children());
            } else {
                uses.put(part, use);
                left.add(use.text());
                left.addAll(part.children().subList(1, part.children().size()));
            }
        }
    }

    private static @Nullable Use useOf(Bound part) {
        if (!(part instanceof Bound.Call call && call.origin() instanceof CallOrigin.BuiltIn origin)
                || !JsonSpans.serves(call.function()) || call.isVolatile()) {
            return null;
        }
        Bound text = call.arguments().getFirst();
        // With NULL or a Dynamic among the arguments, the function itself may never have been resolved.
        if (text instanceof Bound.Constant || !StringType.isStringLike(TypeTraits.plain(text.type()))
                || !origin.arguments().stream().allMatch(JsonCalls::isKeyOrPlace)) {
            return null;
        }
        List<String> path = JsonSpans.pathOf(call.function(), origin.arguments());
        Use raw = text.isCall("JSONExtractRaw") ? useOf(text) : null;
        if (raw != null) {
            List<String> ofRaw = raw.path()
                    .subList(raw.enclosing().stream().mapToInt(List::size).sum(),
                            raw.path().size());
            if (ofRaw.size() == text.children().size() - 1) { // all its keys are constant
                return new Use(raw.text(), Stream.concat(raw.path().stream(), path.stream()).toList(),
                        Stream.concat(raw.enclosing().stream(), Stream.of(ofRaw)).toList(), origin);
            }
        }
        return new Use(text, path, List.of(), origin);
    }

    /** Also true for a text. False for a Nullable constant, since leaving out a call of JSONExtractRaw with one would change types. */
    private static boolean isKeyOrPlace(Argument argument) {
        DataType type = TypeTraits.plain(argument.type());
        return (StringType.isStringLike(type) || NumberRules.isInteger(type))
                && !(argument.isConstant() && argument.type().isNullable());
    }

    /** For each text, the path of each call. A nested call counts twice, because it would make a second pass by itself. */
    Map<Bound, List<List<String>>> paths() {
        Map<Bound, List<List<String>>> byText = new LinkedHashMap<>();
        for (Use use : uses.values()) {
            byText.computeIfAbsent(use.text(), _ -> new ArrayList<>())
                    .addAll(Collections.nCopies(use.enclosing().isEmpty() ? 1 : 2, use.path()));
        }
        return byText;
    }

    /** Has the calls of a text use this pass, which must have their paths. */
    void use(Bound text, Bound pass) {
        passes.put(text, pass);
    }

    /** The pass that the calls of a text use. */
    @Nullable
    Bound passOf(Bound text) {
        return passes.get(text);
    }

    /**
     * Makes a pass for each text that has none yet, if more than one call will use it.
     *
     * @param paths the {@link #paths} of this step, and of others that will get the result
     */
    void addPasses(Map<Bound, List<List<String>>> paths) {
        // A text may be the result of a call on another text, which needs its pass first. Such a text is the deeper expression.
        paths().keySet().stream().sorted(Comparator.comparingInt(JsonCalls::size)).forEach(text -> {
            List<List<String>> ofText = paths.getOrDefault(text, List.of());
            if (ofText.size() > 1 && !passes.containsKey(text)) {
                JsonSpans spans = new JsonSpans(ofText.stream().distinct().toList());
                passes.put(text, call(spans.finding(), List.of(rewriting.apply(text)),
                        List.of(new Argument(text.type(), null)), SettingValues.DEFAULTS));
            }
        });
    }

    private static int size(Bound expression) {
        int[] count = {0};
        Parts.each(expression, _ -> count[0]++);
        return count[0];
    }

    boolean hasPasses() {
        return !passes.isEmpty();
    }

    /** The expression with the passes that were chosen. */
    Bound rewritten(Bound expression) {
        return passes.isEmpty() ? expression : rewriting.apply(expression);
    }

    private @Nullable Bound atSpan(Bound part) {
        Use use = part instanceof Bound.Call ? uses.get(part) : null;
        Bound pass = use == null ? null : passes.get(use.text());
        if (use == null || pass == null) {
            return null;
        }
        List<Bound> arguments = new ArrayList<>(List.of(rewriting.apply(use.text())));
        arguments.addAll(rewriting.all(part.children().subList(1, part.children().size())));
        List<Argument> known = new ArrayList<>(use.origin().arguments());
        known.set(0, new Argument(use.text().type(), null));
        Bound.Constant name = Bound.Constant
                .of(use.enclosing().stream().map(JsonSpans::spelled).collect(Collectors.joining(", ")));
        arguments.addAll(List.of(pass, name));
        known.addAll(List.of(new Argument(pass.type(), null), new Argument(name.type(), name.value())));
        return call(JsonSpans.reading(((Bound.Call) part).function(), use.path(), use.enclosing()), arguments, known,
                use.origin().settings());
    }

    private Bound call(FunctionDefinition function, List<Bound> arguments, List<Argument> known,
            SettingValues settings) {
        Resolved resolved = FunctionBinder.bind(function, known, context.forBinding(settings));
        return new Bound.Call(function, arguments, resolved.type(), resolved.kernel(),
                new CallOrigin.BuiltIn(known, settings));
    }
}
