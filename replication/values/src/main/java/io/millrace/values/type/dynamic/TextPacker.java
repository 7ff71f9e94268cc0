package io.millrace.values.type.dynamic;

import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.JsonKind;
import io.millrace.values.text.JsonScan;
import io.millrace.values.text.ReadContext;
import io.millrace.values.text.TimeOverflow;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.time.TimeGuard;
import io.millrace.values.type.time.TimeType;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Packs text: flattens objects to paths, and infers the types of dynamic values. Owned by one thread. */
final class TextPacker {
    /** Each path repeats the keys above it. Without a limit, a long key with many children would fill the heap. */
    private static final int PATH_BYTES_PER_TEXT_BYTE = 32;
    private static final int FREE_PATH_BYTES = 16 << 10;

    final JsonTape tape;
    private final ByteSink out;
    private final TypeGuess guesses;
    private final DeclaredPacker declared;
    private final EntrySorter sorter;
    private final FormatSettings settings;
    private final boolean skipsInvalid;
    private final boolean escapesDots;
    /** The current path, behind those of the objects whose arrays hold the current object. */
    private final ByteSink path = new ByteSink(64);
    private long pathBytesLeft;

    TextPacker(FormatSettings settings, ByteSink out) {
        // Not the decoder's context: the text itself may lie in its scratch space.
        ReadContext context = new ReadContext(settings);
        this.out = out;
        this.settings = settings;
        this.tape = new JsonTape(context);
        this.guesses = new TypeGuess(tape, context);
        this.sorter = new EntrySorter(settings);
        this.skipsInvalid = settings.isOn(FormatSetting.TYPE_JSON_SKIP_INVALID_TYPED_PATHS);
        this.escapesDots = settings.isOn(FormatSetting.JSON_TYPE_ESCAPE_DOTS_IN_KEYS);
        this.declared = new DeclaredPacker(tape, settings, out, this::schemaless);
    }

    private String advice(DataType type) {
        return TypeTraits.plain(type) instanceof TimeType time && settings.timeOverflow() == TimeOverflow.THROW
                ? new TimeGuard(time, settings).advice()
                : "";
    }

    /** Returns the position after the object. */
    int packObject(JsonType type, byte[] b, int p, int end) {
        int next = parse(b, p, end, false);
        if (tape.kind(0) == JsonKind.OBJECT) {
            object(type, 0);
        } else if (tape.kind(0) != JsonKind.NULL) {
            throw tape.refuse(0, "is not an object");
        }
        return next;
    }

    void packWholeObject(JsonType type, byte[] b, int from, int end) {
        int next = JsonScan.skipSpace(b, packObject(type, b, JsonScan.skipSpace(b, from, end), end), end);
        if (next < end) {
            throw tape.expected("the end", next);
        }
    }

    /** The value of a Dynamic column. Returns the position after it. */
    int packDynamic(byte[] b, int p, int end, boolean asSql) {
        int next = parse(b, p, end, asSql);
        dynamic(0, JsonType.JSON, 0);
        return next;
    }

    /** A Dynamic value, with the type that it would have at a path. */
    void packExtracted(byte[] b, int from, int end) {
        parse(b, from, end, false);
        schemaless(DynamicType.DYNAMIC, 0);
    }

    /** The characters of a string as a Dynamic value: a date, a time or a String. */
    void packString(byte[] b, int from, int end) {
        tape.show(b, from, end - from);
        TypeGuess.Bottom bottom = TypeGuess.Bottom.of(guesses.time.read(b, from, end));
        out.putSized(bottom.code, 0, bottom.code.length);
        bottom(0, bottom, JsonType.JSON);
    }

    private int parse(byte[] b, int p, int end, boolean asSql) {
        int next = tape.parse(b, p, end, asSql);
        path.clear();
        pathBytesLeft = FREE_PATH_BYTES + (long) (next - p) * PATH_BYTES_PER_TEXT_BYTE;
        return next;
    }

    private void schemaless(SchemalessType type, int node) {
        if (type instanceof JsonType json) {
            object(json, node);
        } else {
            dynamic(node, JsonType.JSON, TypeGuess.NULL);
        }
    }

    private void object(JsonType type, int node) {
        int start = out.length();
        members(type, node, path.length());
        sorter.finish(type, out, start, tape.end(0));
    }

    private void members(JsonType type, int node, int pathFrom) {
        int parentEnd = path.length();
        Set<TypedPath> withPlainValue = null; // found only once a typed path has an object
        for (int key = node + 1; key < tape.next(node); key = tape.next(key + 1)) {
            appendKey(key);
            pathBytesLeft -= path.length() - pathFrom;
            if (pathBytesLeft < 0) {
                throw tape.refuse(0, "has paths that are together more than " + PATH_BYTES_PER_TEXT_BYTE
                        + " times as long as its text");
            }
            TypedPath typed = type.findTyped(path.array(), pathFrom, path.length());
            // As in ClickHouse, an object is not the value of a typed path that has typed paths below it, or that has
            // another value under the same key. Its members are then paths of their own.
            if (typed != null && tape.kind(key + 1) == JsonKind.OBJECT) {
                if (withPlainValue == null) {
                    path.truncate(parentEnd);
                    withPlainValue = typedWithPlainValue(type, node, pathFrom);
                    appendKey(key);
                }
                typed = type.hasTypedBelow(typed) || withPlainValue.contains(typed) ? null : typed;
            }
            member(type, typed, key + 1, pathFrom);
            path.truncate(parentEnd);
        }
    }

    private void appendKey(int key) {
        tape.load(key);
        int from = tape.textFrom;
        for (int p = from; escapesDots && p < tape.textEnd; p++) {
            if (tape.text[p] == '.') {
                path.put(tape.text, from, p - from);
                path.put(JsonType.ESCAPED_DOT);
                from = p + 1;
            }
        }
        path.put(tape.text, from, tape.textEnd - from);
    }

    /** The typed paths to which members of this object give a value that is no object. Types that are made of objects do not count. */
    private Set<TypedPath> typedWithPlainValue(JsonType type, int node, int pathFrom) {
        int parentEnd = path.length();
        Set<TypedPath> found = new HashSet<>();
        for (int key = node + 1; key < tape.next(node); key = tape.next(key + 1)) {
            if (tape.kind(key + 1) != JsonKind.OBJECT) {
                appendKey(key);
                TypedPath typed = type.findTyped(path.array(), pathFrom, path.length());
                if (typed != null && !typed.holdsObjects()) {
                    found.add(typed);
                }
                path.truncate(parentEnd);
            }
        }
        return found;
    }

    private void member(JsonType type, @Nullable TypedPath typed, int node, int pathFrom) {
        if (typed == null && type.skipped.covers(path.array(), pathFrom, path.length())) {
            return;
        }
        if (typed == null && tape.kind(node) == JsonKind.OBJECT) {
            path.put('.');
            members(type, node, pathFrom);
            return;
        }
        out.putSized(path.array(), pathFrom, path.length());
        int start = out.beginSized();
        if (typed == null) {
            dynamic(node, type.inArrays(), TypeGuess.NULL);
        } else if (!declared.tryPack(typed.type(), node)) {
            if (!skipsInvalid) {
                throw tape.refuse(node,
                        "does not fit the type " + typed.type().text() + " of the path " + typed.name()
                                + advice(typed.type()));
            }
            out.truncate(start);
        }
        out.endSized(start);
    }

    /** @param assumed {@link TypeGuess#NULL} makes the plain elements of arrays Nullable even if none is null; else 0 */
    private void dynamic(int node, JsonType objects, int assumed) {
        int guess = guesses.of(node);
        if (guess == TypeGuess.NULL) {
            return;
        }
        int depth = guess / TypeGuess.ARRAY;
        TypeGuess.Bottom bottom = TypeGuess.Bottom.of(guess);
        boolean isObject = bottom == TypeGuess.Bottom.JSON;
        boolean isNullable = depth > 0 && bottom != TypeGuess.Bottom.DYNAMIC
                && ((isObject ? guess : guess | assumed) & TypeGuess.NULL) != 0;
        int start = out.beginSized();
        for (int i = 0; i < depth; i++) {
            out.put(TypeCodes.ARRAY);
        }
        if (isNullable) {
            out.put(TypeCodes.NULLABLE);
        }
        if (isObject) {
            TypeCodes.write(objects, out);
        } else {
            out.put(bottom.code);
        }
        out.endSized(start);
        if (depth == 0) {
            bottom(node, bottom, objects);
        } else {
            array(node, depth, bottom, isNullable, objects);
        }
    }

    /** A null in place of an array has no children, so it becomes an empty one. */
    private void array(int node, int depth, TypeGuess.Bottom bottom, boolean isNullable, JsonType objects) {
        out.putVarint(tape.childCount(node));
        for (int child = node + 1; child < tape.next(node); child = tape.next(child)) {
            if (depth > 1) {
                array(child, depth - 1, bottom, isNullable, objects);
            } else if (bottom != TypeGuess.Bottom.DYNAMIC && guesses.of(child) == TypeGuess.NULL) {
                out.put(1);
            } else {
                if (isNullable) {
                    out.put(0);
                }
                bottom(child, bottom, objects);
            }
        }
    }

    /** A plain value must be the last one that was guessed. */
    private void bottom(int node, TypeGuess.Bottom bottom, JsonType objects) {
        switch (bottom) {
            case BOOLEAN -> out.putLittleEndian(guesses.integer, 1);
            case INT64, UINT64 -> out.putLittleEndian(guesses.integer, 8);
            case FLOAT64 -> declared.packFloat(node);
            case DAY -> out.putLittleEndian(guesses.time.day(), 2);
            case SECOND -> out.putLittleEndian(guesses.time.seconds(), 4);
            case NANOSECOND -> out.putLittleEndian(guesses.time.nanos(), 8);
            case TEXT -> out.putSized(tape.text, tape.textFrom, tape.textEnd);
            case JSON, DYNAMIC -> {
                int start = out.beginSized();
                schemaless(bottom == TypeGuess.Bottom.JSON ? objects : DynamicType.DYNAMIC, node);
                out.endSized(start);
            }
        }
    }
}
