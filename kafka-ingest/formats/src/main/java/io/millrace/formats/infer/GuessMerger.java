package io.millrace.formats.infer;

import io.millrace.formats.infer.Guess.Kind;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.cast.Supertype;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.DataType;
import io.millrace.values.type.dynamic.DynamicType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the guess that covers two others. Immutable. */
final class GuessMerger {
    /** Each new key copies those before it. Objects with more keys are maps, whose keys are data. */
    static final int MAX_KEYS = 10_000;
    private static final Guess DYNAMIC = new Guess.Declared(DynamicType.DYNAMIC);
    private static final Guess EMPTY_ARRAY = new Guess.ListOf(Guess.Unknown.NOTHING);

    private final FormatSettings settings;
    private final boolean isJson;
    private final boolean numbersFitText;

    GuessMerger(FormatSettings settings, boolean isJson) {
        this(settings, isJson, isJson && settings.isOn(FormatSetting.INPUT_FORMAT_JSON_READ_NUMBERS_AS_STRINGS));
    }

    private GuessMerger(FormatSettings settings, boolean isJson, boolean numbersFitText) {
        this.settings = settings;
        this.isJson = isJson;
        this.numbersFitText = numbersFitText;
    }

    /** For the elements of one JSON array, where Dynamic is preferred to turning numbers into strings. */
    GuessMerger withinArray() {
        return new GuessMerger(settings, isJson, numbersFitText
                && !settings
                        .isOn(FormatSetting.INPUT_FORMAT_JSON_INFER_ARRAY_OF_DYNAMIC_FROM_ARRAY_OF_DIFFERENT_TYPES));
    }

    /** Null if there is none. */
    @Nullable
    Guess mergeAll(List<Guess> guesses) {
        Guess common = Guess.Unknown.NOTHING;
        // Text goes first, because it may hold values that do not fit each other, such as a negative and a huge number.
        for (Guess guess : guesses) {
            if (guess instanceof Guess.Plain plain && plain.kind() == Kind.TEXT) {
                common = guess;
            }
        }
        for (int i = 0; i < guesses.size() && common != null; i++) {
            common = merge(common, guesses.get(i));
        }
        return common;
    }

    /** Null if there is none. */
    @Nullable
    Guess merge(Guess a, Guess b) {
        Guess common = common(a, b);
        return common == null && settings.isOn(FormatSetting.INPUT_FORMAT_TRY_INFER_VARIANTS) ? oneOf(a, b) : common;
    }

    private @Nullable Guess common(Guess a, Guess b) {
        if (b instanceof Guess.Unknown unknown) {
            return unknown.hasNull() ? a.withNull() : a;
        }
        if (isJson && (a.equals(DYNAMIC) || b.equals(DYNAMIC))) {
            return DYNAMIC;
        }
        if (b instanceof Guess.Verbatim && !(a instanceof Guess.Verbatim)) {
            return common(b, a);
        }
        return switch (a) {
            case Guess.Unknown _ -> common(b, a);
            case Guess.Verbatim _ -> b.withNull().equals(b) && !isComposite(b) ? a.withNull() : a;
            case Guess.Plain x when b instanceof Guess.Plain y -> plain(x, y);
            case Guess.ListOf x when b instanceof Guess.ListOf y -> listOf(merge(x.element(), y.element()));
            case Guess.Places x when b instanceof Guess.Places y && x.elements().size() == y.elements().size() ->
                places(x, y);
            case Guess.Places _,Guess.ListOf _ when isJson
                    && (b instanceof Guess.Places || b instanceof Guess.ListOf) ->
                arrays(a, b);
            case Guess.MapOf x when b instanceof Guess.MapOf y -> maps(x, y);
            case Guess.Members x when b instanceof Guess.Members y -> members(x, y);
            case Guess.Declared x when b instanceof Guess.Declared y -> declared(x.type(), y.type());
            default -> null;
        };
    }

    private static boolean isComposite(Guess guess) {
        return !(guess instanceof Guess.Plain || guess instanceof Guess.Verbatim);
    }

    private @Nullable Guess plain(Guess.Plain a, Guess.Plain b) {
        boolean isInOrder = a.kind().compareTo(b.kind()) <= 0;
        Guess.Plain narrow = isInOrder ? a : b;
        Kind wide = isInOrder ? b.kind() : a.kind();
        if (wide.isTime() && !narrow.kind().isTime()) {
            wide = Kind.TEXT;
        }
        return fits(narrow, wide)
                ? new Guess.Plain(wide, a.hasNull() || b.hasNull(), a.isQuoted() && b.isQuoted())
                : null;
    }

    private boolean fits(Guess.Plain narrow, Kind wide) {
        Kind kind = narrow.kind();
        if (kind == wide || kind.isTime()) {
            return true;
        }
        if (kind == Kind.BOOL) {
            return isJson && (wide.isNumber() ? settings.isOn(FormatSetting.INPUT_FORMAT_JSON_READ_BOOLS_AS_NUMBERS)
                    : wide == Kind.TEXT && settings.isOn(FormatSetting.INPUT_FORMAT_JSON_READ_BOOLS_AS_STRINGS));
        }
        return wide == Kind.TEXT ? numbersFitText || narrow.isQuoted()
                : wide.isNumber() && !(kind == Kind.NEGATIVE && wide == Kind.HUGE);
    }

    private static @Nullable Guess listOf(@Nullable Guess element) {
        return element == null ? null : new Guess.ListOf(element);
    }

    private @Nullable Guess places(Guess.Places a, Guess.Places b) {
        List<Guess> elements = new ArrayList<>();
        for (int i = 0; i < a.elements().size(); i++) {
            Guess element = merge(a.elements().get(i), b.elements().get(i));
            if (element == null) {
                return isJson ? arrays(a, b) : null;
            }
            elements.add(element);
        }
        return new Guess.Places(elements);
    }

    private @Nullable Guess arrays(Guess a, Guess b) {
        Allowance.checkCurrent();
        if (a.equals(EMPTY_ARRAY) || b.equals(EMPTY_ARRAY)) {
            return a.equals(EMPTY_ARRAY) ? b : a;
        }
        Guess element = mergeAll(Stream.of(a, b)
                .flatMap(array -> array instanceof Guess.Places places ? places.elements().stream()
                        : Stream.of(((Guess.ListOf) array).element()))
                .toList());
        boolean isMixed = (a instanceof Guess.Places || b instanceof Guess.Places)
                && settings.isOn(FormatSetting.INPUT_FORMAT_JSON_INFER_ARRAY_OF_DYNAMIC_FROM_ARRAY_OF_DIFFERENT_TYPES);
        return listOf(element == null && isMixed ? DYNAMIC : element);
    }

    private @Nullable Guess maps(Guess.MapOf a, Guess.MapOf b) {
        Guess key = common(a.key(), b.key());
        Guess value = merge(a.value(), b.value());
        return key == null || value == null ? null : new Guess.MapOf(key, value);
    }

    private @Nullable Guess members(Guess.Members a, Guess.Members b) {
        Allowance.checkCurrent();
        SortedMap<String, Guess> merged = null;
        for (Map.Entry<String, Guess> member : b.byKey().entrySet()) {
            Guess before = a.byKey().get(member.getKey());
            Guess after = before == null ? member.getValue() : member(before, member.getValue());
            if (after == null) {
                return null;
            }
            if (!after.equals(before)) {
                merged = merged == null ? new TreeMap<>(a.byKey()) : merged;
                merged.put(member.getKey(), after);
            }
        }
        return merged == null ? a : new Guess.Members(withinLimit(merged));
    }

    static SortedMap<String, Guess> withinLimit(SortedMap<String, Guess> byKey) {
        if (byKey.size() > MAX_KEYS) {
            throw new UserException(ErrorCode.INCORRECT_DATA, "The objects at one place have more than " + MAX_KEYS
                    + " different keys. Give their column the type JSON or Map in schema_inference_hints");
        }
        return byKey;
    }

    private @Nullable Guess member(Guess a, Guess b) {
        Guess common = merge(a, b);
        if (common != null) {
            return common;
        }
        boolean isAmbiguous = a instanceof Guess.Members || b instanceof Guess.Members;
        if (isAmbiguous && !settings.isOn(
                FormatSetting.INPUT_FORMAT_JSON_USE_STRING_TYPE_FOR_AMBIGUOUS_PATHS_IN_NAMED_TUPLES_INFERENCE_FROM_OBJECTS)) {
            return null;
        }
        // Without ambiguity ClickHouse keeps the first type, and then cannot read the other values.
        return new Guess.Verbatim(false);
    }

    /** Versions of one schema. */
    private static @Nullable Guess declared(DataType a, DataType b) {
        try {
            return new Guess.Declared(Supertype.of(List.of(a, b)));
        } catch (UserException e) {
            return null; // the caller names both types
        }
    }

    private @Nullable Guess oneOf(Guess a, Guess b) {
        if (a instanceof Guess.Declared || b instanceof Guess.Declared) {
            return null;
        }
        List<Guess> choices = new ArrayList<>(a instanceof Guess.OneOf one ? one.choices() : List.of(a));
        for (Guess added : b instanceof Guess.OneOf one ? one.choices() : List.of(b)) {
            Guess common = null;
            for (int i = 0; i < choices.size() && common == null; i++) {
                common = common(choices.get(i), added);
                if (common != null) {
                    choices.set(i, common);
                }
            }
            if (common == null) {
                choices.add(added);
            }
        }
        return new Guess.OneOf(choices);
    }
}
