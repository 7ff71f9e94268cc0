package io.millrace.sql.settings;

import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.Setting;
import java.math.BigInteger;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Settings that users make up, and that only {@code getSetting} reads. Their texts carry the type, as in the native protocol:
 * {@code 'a'}, {@code UInt64_1}, {@code Int64_-1}, {@code Float64_0.5}, {@code Bool_1} or {@code NULL}.
 *
 * @param prefixes {@code custom_settings_prefixes}
 */
public record CustomSettings(List<String> prefixes) {
    public static final CustomSettings DEFAULT = new CustomSettings(List.of("SQL_"));

    private static final String NULL = "NULL";
    private static final Pattern WHOLE = Pattern.compile("U?Int64_(-?[0-9]{1,20})");
    private static final Pattern REAL = Pattern
            .compile("Float64_(-?[0-9]+(\\.[0-9]*)?([eE][-+]?[0-9]+)?|NaN|-?Infinity)");
    private static final Pattern ESCAPE = Pattern.compile("\\\\(.)", Pattern.DOTALL);
    private static final Map<String, String> ESCAPED = Map.of("n", "\n", "t", "\t", "r", "\r", "0", "\0", "b", "\b",
            "f", "\f");

    public CustomSettings {
        prefixes = List.copyOf(prefixes);
    }

    public boolean has(String name) {
        return prefixes.stream().anyMatch(name::startsWith) && !KnownSettings.get().isKnown(name);
    }

    /** As {@link KnownSettings#check}, but it takes custom settings too. */
    public String check(String name, String text) {
        return has(name) ? text(literal(text)) : KnownSettings.get().check(name, text);
    }

    /** As {@link SettingValues#of}, but it takes custom settings too. */
    public SettingValues checked(Map<String, String> texts) {
        Map<String, String> checked = new HashMap<>(texts);
        checked.replaceAll(this::check);
        return SettingValues.ofChecked(checked);
    }

    /** One assignment of a SETTINGS clause or a SET. The word DEFAULT leaves a custom setting without a value. */
    public SettingValues checked(Setting setting) {
        return has(setting.name())
                ? SettingValues
                        .ofChecked(Map.of(setting.name(), setting.value() == null ? NULL : text(setting.value())))
                : SettingValues.DEFAULTS.with(List.of(setting));
    }

    public static String text(Literal value) {
        return switch (value) {
            case Literal.NullLiteral _ -> NULL;
            case Literal.BooleanLiteral(boolean truth) -> truth ? "Bool_1" : "Bool_0";
            case Literal.IntegerLiteral(BigInteger whole) -> (whole.signum() < 0 ? "Int64_" : "UInt64_") + whole;
            case Literal.FloatLiteral(double real) -> "Float64_" + real;
            case Literal.StringLiteral(String text) -> "'" + text.replace("\\", "\\\\").replace("'", "\\'") + "'";
        };
    }

    /** A text without a type, as in a URL, is a string. */
    public static Literal literal(String text) {
        if (text.length() > 1 && text.startsWith("'") && text.endsWith("'")) {
            return new Literal.StringLiteral(ESCAPE.matcher(text.substring(1, text.length() - 1))
                    .replaceAll(each -> Matcher.quoteReplacement(ESCAPED.getOrDefault(each.group(1), each.group(1)))));
        }
        Matcher whole = WHOLE.matcher(text);
        if (whole.matches() && Literal.IntegerLiteral.fits(new BigInteger(whole.group(1)))) {
            return new Literal.IntegerLiteral(new BigInteger(whole.group(1)));
        }
        Matcher real = REAL.matcher(text);
        return real.matches() ? new Literal.FloatLiteral(Double.parseDouble(real.group(1))) : switch (text) {
            case NULL -> Literal.NullLiteral.NULL;
            case "Bool_0", "Bool_1" -> new Literal.BooleanLiteral(text.endsWith("1"));
            default -> new Literal.StringLiteral(text);
        };
    }
}
