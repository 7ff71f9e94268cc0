package io.millrace.sql.function.string;

import static io.millrace.sql.function.string.RegexpProgram.BYTE_VALUES;

import io.millrace.sql.function.string.RegexpProgram.Kind;
import io.millrace.sql.function.string.RegexpProgram.Step;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Makes a {@link RegexpProgram} of a pattern that Java has accepted, if it has only the common constructs: texts, sets of ASCII characters
 * and their opposites, groups, alternatives, repetitions of what cannot be empty, anchors, and {@code (?i)} at the start.
 */
final class RegexpCompiler {
    private static final int MOST_STEPS = 500;
    /** It also bounds the depth of the recursion. */
    private static final int MOST_CHARS = 1000;
    private static final int ASCII_END = 0x80;
    private static final int UNBOUNDED = -1;
    private static final String IGNORE_CASE = "(?i)";
    private static final Pattern REPETITION = Pattern.compile("[*+?]|\\{(\\d{1,3})(,(\\d{0,3}))?}");
    private static final Pattern GROUP_START = Pattern.compile("\\((\\?:|\\?<\\p{Alpha}\\p{Alnum}*>|(?!\\?))");

    /** Jumps are relative, so steps can be repeated and moved. */
    private record Fragment(List<Step> steps, boolean mayBeEmpty) {
        Fragment(Step step, boolean mayBeEmpty) {
            this(List.of(step), mayBeEmpty);
        }

        boolean is(Kind kind) {
            return steps.size() == 1 && steps.getFirst().kind() == kind;
        }
    }

    private final String regexp;
    private final boolean ignoresCase;
    private int at;
    private int groupCount;
    private boolean hasWordEdge;
    /** Once this is set, nothing more is parsed, and the result is discarded. */
    private boolean hasGivenUp;

    private RegexpCompiler(String regexp) {
        this.regexp = regexp;
        this.ignoresCase = regexp.startsWith(IGNORE_CASE);

        this.at = ignoresCase ? IGNORE_CASE.length() : 0;
    }

    /** @param regexp as {@link Re2Syntax#toJava} writes it; {@code .} matches every character */
    static Optional<RegexpProgram> compile(String regexp) {
        if (regexp.length() > MOST_CHARS) {
            return Optional.empty();
        }
        RegexpCompiler compiler = new RegexpCompiler(regexp);
        List<Step> steps = new ArrayList<>(compiler.alternatives().steps());
        steps.add(new Step(Kind.MATCH, 0));
        return compiler.hasGivenUp || steps.size() > MOST_STEPS ? Optional.empty()
                : Optional
                        .of(new RegexpProgram(steps, compiler.groupCount, compiler.ignoresCase, compiler.hasWordEdge));
    }

    private Fragment giveUp() {
        hasGivenUp = true;
        at = regexp.length();
        return new Fragment(List.of(), true);
    }

    private boolean isAt(String anyOf) {
        return at < regexp.length() && anyOf.indexOf(regexp.charAt(at)) >= 0;
    }

    private boolean take(String anyOf) {
        boolean isThere = isAt(anyOf);
        at += isThere ? 1 : 0;
        return isThere;
    }

    private Matcher ahead(Pattern pattern) {
        return pattern.matcher(regexp).region(at, regexp.length());
    }

    private Fragment alternatives() {
        Fragment first = sequence();
        if (!take("|")) {
            return first;
        }
        Fragment rest = alternatives();
        List<Step> steps = new ArrayList<>(List.of(new Step(Kind.TRY_NEXT, first.steps().size() + 2)));
        steps.addAll(first.steps());
        steps.add(new Step(Kind.JUMP, rest.steps().size() + 1));
        steps.addAll(rest.steps());
        return new Fragment(steps, first.mayBeEmpty() || rest.mayBeEmpty());
    }

    private Fragment sequence() {
        List<Step> steps = new ArrayList<>();
        boolean mayBeEmpty = true;
        boolean endsInText = false;
        while (at < regexp.length() && !isAt("|)")) {
            Fragment next = repeated(atom());
            if (endsInText && next.is(Kind.TEXT)) {
                steps.add(joined(steps.removeLast(), next.steps().getFirst()));
            } else {
                steps.addAll(next.steps());
            }
            endsInText = next.is(Kind.TEXT);
            mayBeEmpty &= next.mayBeEmpty();
        }
        return new Fragment(steps, mayBeEmpty);
    }

    private static Step joined(Step first, Step second) {
        byte[] text = Arrays.copyOf(first.bytes(), first.bytes().length + second.bytes().length);
        System.arraycopy(second.bytes(), 0, text, first.bytes().length, second.bytes().length);
        return new Step(Kind.TEXT, 0, text);
    }

    private Fragment repeated(Fragment body) {
        if (!isAt("*+?{")) {
            return body;
        }
        Matcher counts = ahead(REPETITION);
        if (!counts.lookingAt()) {
            return giveUp();
        }
        int least = isAt("{") ? Integer.parseInt(counts.group(1)) : isAt("+") ? 1 : 0;
        int most = isAt("?") ? 1
                : isAt("*+") ? UNBOUNDED
                        : counts.group(2) == null ? least
                                : counts.group(3).isEmpty() ? UNBOUNDED : Integer.parseInt(counts.group(3));
        at = counts.end();
        boolean isLazy = take("?");
        // Engines differ in when they stop repeating what has matched nothing.
        return body.mayBeEmpty() || body.steps().size() * Math.max(least, most) > MOST_STEPS ? giveUp()
                : new Fragment(repeat(body, least, most, isLazy), least == 0);
    }

    private static List<Step> repeat(Fragment body, int least, int most, boolean isLazy) {
        List<Step> steps = new ArrayList<>();
        for (int i = 0; i < least; i++) {
            steps.addAll(body.steps());
        }
        Kind choice = isLazy ? Kind.TRY_OTHER : Kind.TRY_NEXT;
        int size = body.steps().size();
        if (most != UNBOUNDED) {
            for (int left = most - least; left > 0; left--) {
                steps.add(new Step(choice, left * (size + 1)));
                steps.addAll(body.steps());
            }
        } else if (body.is(Kind.ONE) && !isLazy) {
            byte[] set = body.steps().getFirst().bytes();
            steps.add(new Step(Kind.MANY, Arrays.equals(set, bytesOf(opposite(new BitSet()))) ? 1 : 0, set));
        } else {
            steps.add(new Step(choice, size + 2));
            steps.addAll(body.steps());
            steps.add(new Step(Kind.JUMP, -size - 1));
        }
        return steps;
    }

    private Fragment atom() {
        if (isAt("(")) {
            return group();
        }
        if (isAt("*+?{")) {
            return giveUp(); // a repetition of a repetition
        }
        if (take("[")) {
            return one(bracket());
        }
        if (take(".")) {
            return one(opposite(new BitSet()));
        }
        if (take("^")) {
            return anchor(Kind.START);
        }
        if (isEscapeOf("AzbB")) {
            at += 2;
            return anchor(switch (regexp.charAt(at - 1)) {
                case 'A' -> Kind.START;
                case 'z' -> Kind.END;
                case 'b' -> Kind.WORD_EDGE;
                default -> Kind.NO_WORD_EDGE;
            });
        }
        return isEscapeOf("dDwW") ? one(namedSet()) : text(character());
    }

    private boolean isEscapeOf(String letters) {
        return isAt("\\") && at + 1 < regexp.length() && letters.indexOf(regexp.charAt(at + 1)) >= 0;
    }

    private Fragment anchor(Kind kind) {
        hasWordEdge |= kind == Kind.WORD_EDGE || kind == Kind.NO_WORD_EDGE;
        return new Fragment(new Step(kind, 0), true);
    }

    private Fragment group() {
        Matcher start = ahead(GROUP_START);
        if (!start.lookingAt()) {
            return giveUp();
        }
        at = start.end();
        int group = start.group(1).equals("?:") ? 0 : ++groupCount;
        Fragment body = alternatives();
        take(")");
        if (group == 0) {
            return body;
        }
        List<Step> steps = new ArrayList<>(List.of(new Step(Kind.MARK, 2 * group)));
        steps.addAll(body.steps());
        steps.add(new Step(Kind.MARK, 2 * group + 1));
        return new Fragment(steps, body.mayBeEmpty());
    }

    /** One that stands for itself, or is escaped; -1 for any other escape. */
    private int character() {
        boolean isEscaped = take("\\");
        int character = regexp.codePointAt(at);
        at += Character.charCount(character);
        if (!isEscaped || !Character.isLetterOrDigit(character)) {
            return character;
        }
        int control = "tnrf".indexOf(character);
        return control < 0 ? -1 : "\t\n\r\f".charAt(control);
    }

    private Fragment text(int character) {
        if (character < 0 || Character.getType(character) == Character.SURROGATE
                || (ignoresCase && character >= ASCII_END)) {
            return giveUp();
        }
        if (character < ASCII_END && isAt("*+")) {
            BitSet set = new BitSet();
            set.set(character);
            return one(inAnyCase(set));
        }
        return new Fragment(
                new Step(Kind.TEXT, 0,
                        Character.toString(ignoresCase ? Character.toLowerCase(character) : character)
                                .getBytes(StandardCharsets.UTF_8)),
                false);
    }

    private BitSet bracket() {
        boolean isOpposite = take("^");
        BitSet set = new BitSet();
        do {
            if (at == regexp.length() || isAt("]")) {
                giveUp();
                return set;
            }
            if (isAt("[") || isEscapeOf("dDwW")) {
                set.or(take("[") ? bracket() : namedSet());
                continue;
            }
            int first = character();
            boolean isRange = !regexp.startsWith("-]", at) && !regexp.startsWith("-[", at) && take("-");
            int last = isRange ? character() : first;
            if (first < 0 || last < first || last >= ASCII_END) {
                giveUp();
                return set;
            }
            set.set(first, last + 1);
        } while (!take("]"));
        return isOpposite ? opposite(inAnyCase(set)) : inAnyCase(set);
    }

    private BitSet namedSet() {
        char name = regexp.charAt(at + 1);
        at += 2;
        BitSet set = new BitSet();
        for (int value = 0; value < ASCII_END; value++) {
            set.set(value, Character.toLowerCase(name) == 'd' ? Character.isDigit(value) : ByteSearch.isWord(value));
        }
        return Character.isUpperCase(name) ? opposite(set) : set;
    }

    private BitSet inAnyCase(BitSet set) {
        for (int lower = 'a'; ignoresCase && lower <= 'z'; lower++) {
            int upper = Character.toUpperCase(lower);
            if (set.get(lower) || set.get(upper)) {
                set.set(lower);
                set.set(upper);
            }
        }
        return set;
    }

    private static BitSet opposite(BitSet set) {
        set.flip(0, BYTE_VALUES);
        return set;
    }

    private static Fragment one(BitSet set) {
        return new Fragment(new Step(Kind.ONE, 0, bytesOf(set)), false);
    }

    private static byte[] bytesOf(BitSet set) {
        byte[] bytes = new byte[BYTE_VALUES];
        set.stream().forEach(value -> bytes[value] = 1);
        return bytes;
    }
}
