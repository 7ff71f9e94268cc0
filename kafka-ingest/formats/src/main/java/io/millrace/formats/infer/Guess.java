package io.millrace.formats.infer;

import io.millrace.values.type.DataType;
import java.util.List;
import java.util.SortedMap;

/** What is known of the type of some values. It may have gaps, which later values fill. Immutable. */
sealed interface Guess {
    /** Of two numbers or two times, the kind declared later can hold the earlier. Only NEGATIVE and HUGE have no common kind. */
    enum Kind {
        BOOL, NATURAL, NEGATIVE, HUGE, FLOAT, DATE, TIME, PRECISE_TIME, TEXT;

        boolean isNumber() {
            return this != BOOL && compareTo(FLOAT) <= 0;
        }

        boolean isTime() {
            return this == DATE || this == TIME || this == PRECISE_TIME;
        }
    }

    /** No value yet, or only NULL. */
    record Unknown(boolean hasNull) implements Guess {
        static final Guess NOTHING = new Unknown(false);
        static final Guess NULL = new Unknown(true);
    }

    /** @param isQuoted whether all values were numbers inside JSON strings */
    record Plain(Kind kind, boolean hasNull, boolean isQuoted) implements Guess {
        static final Guess TEXT = new Plain(Kind.TEXT, false);

        Plain(Kind kind, boolean hasNull) {
            this(kind, hasNull, false);
        }
    }

    record ListOf(Guess element) implements Guess {}

    /** A tuple without names. In JSON, an array whose elements have no common type so far. */
    record Places(List<Guess> elements) implements Guess {}

    record MapOf(Guess key, Guess value) implements Guess {}

    /** A JSON object. */
    record Members(SortedMap<String, Guess> byKey) implements Guess {}

    /** Values of which no two have a common type. */
    record OneOf(List<Guess> choices) implements Guess {}

    /** A JSON value that is kept as its text, whatever it is. */
    record Verbatim(boolean hasNull) implements Guess {}

    /** The type that a schema, a header or a hint gives. */
    record Declared(DataType type) implements Guess {}

    /** Whether it has no gap. */
    default boolean isComplete() {
        return switch (this) {
            case Unknown _ -> false;
            case ListOf list -> list.element().isComplete();
            case Places places -> places.elements().stream().allMatch(Guess::isComplete);
            case MapOf map -> map.key().isComplete() && map.value().isComplete();
            case OneOf one -> one.choices().stream().allMatch(Guess::isComplete);
            case Plain _,Members _,Verbatim _,Declared _ -> true;
        };
    }

    /** The same, after a NULL. Arrays, tuples and maps are never Nullable. */
    default Guess withNull() {
        return switch (this) {
            case Unknown _ -> Unknown.NULL;
            case Plain plain -> new Plain(plain.kind(), true, plain.isQuoted());
            case Verbatim _ -> new Verbatim(true);
            default -> this;
        };
    }
}
