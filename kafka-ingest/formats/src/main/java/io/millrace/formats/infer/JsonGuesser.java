package io.millrace.formats.infer;

import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.JsonText;
import io.millrace.values.text.ReadContext;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Guesses the type of a JSON value. Owned by one thread. */
final class JsonGuesser {
    private final FormatSettings settings;
    private final JsonText json;
    private final ScalarGuesser scalars;
    private final GuessMerger merger;

    JsonGuesser(FormatSettings settings) {
        this.settings = settings;
        this.json = new ReadContext(settings).json;
        this.scalars = new ScalarGuesser(settings, true);
        this.merger = new GuessMerger(settings, true).withinArray();
    }

    /** Moves past the value. */
    Guess value(Sample in) {
        return value(in, 0);
    }

    /** Moves past a key and its colon. */
    String key(Sample in) {
        String key = text(in);
        in.expectToken(':');
        return key;
    }

    /** Moves past a string. */
    String text(Sample in) {
        in.at = json.read(in.bytes, in.at, in.end);
        return new String(json.source, json.from, json.length, StandardCharsets.UTF_8);
    }

    private Guess value(Sample in, int depth) {
        in.checkDepth(depth, settings);
        if (in.sees('"')) {
            return string(in);
        }
        if (in.sees('[')) {
            return array(in, depth + 1);
        }
        if (in.sees('{')) {
            return object(in, depth + 1);
        }
        if (in.skipWord("null")) {
            return Guess.Unknown.NULL;
        }
        if (in.skipWord("true") || in.skipWord("false")) {
            return new Guess.Plain(Guess.Kind.BOOL, false);
        }
        int after = scalars.afterNumber(in.bytes, in.at, in.end);
        Guess.Kind number = scalars.number(in.bytes, in.at, after);
        if (number == null) {
            throw in.expected("a JSON value");
        }
        in.at = after;
        return new Guess.Plain(number, false);
    }

    private Guess string(Sample in) {
        in.at = json.read(in.bytes, in.at, in.end);
        int end = json.from + json.length;
        Guess.Kind number = settings.isOn(FormatSetting.INPUT_FORMAT_JSON_TRY_INFER_NUMBERS_FROM_STRINGS)
                ? scalars.number(json.source, json.from, end)
                : null;
        return number == null ? scalars.string(json.source, json.from, end) : new Guess.Plain(number, false, true);
    }

    private Guess array(Sample in, int depth) {
        List<Guess> elements = new ArrayList<>();
        in.list('[', ']', () -> elements.add(value(in, depth)));
        // With a gap it may still turn out to be a tuple.
        boolean isDecided = elements.stream().allMatch(Guess::isComplete)
                || elements.stream().allMatch(element -> element.equals(elements.getFirst()));
        Guess common = isDecided ? merger.mergeAll(elements) : null;
        return common == null ? new Guess.Places(elements) : new Guess.ListOf(common);
    }

    private Guess object(Sample in, int depth) {
        SortedMap<String, Guess> members = new TreeMap<>();
        in.list('{', '}', () -> members.put(key(in), value(in, depth)));
        if (in.skipsEmptyKeys) {
            members.remove("");
        }
        if (settings.isOn(FormatSetting.INPUT_FORMAT_JSON_TRY_INFER_NAMED_TUPLES_FROM_OBJECTS)) {
            return new Guess.Members(members);
        }
        if (settings.isOn(FormatSetting.INPUT_FORMAT_JSON_READ_OBJECTS_AS_STRINGS)) {
            return Guess.Plain.TEXT;
        }
        Guess value = new GuessMerger(settings, true).mergeAll(List.copyOf(members.values()));
        if (value == null) {
            throw in.incorrect("The values of an object have no common type, so it is no Map. "
                    + "Set input_format_json_try_infer_named_tuples_from_objects = 1");
        }
        return new Guess.MapOf(Guess.Plain.TEXT, value);
    }
}
