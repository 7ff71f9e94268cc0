package io.millrace.sql.function.string;

import static io.millrace.sql.function.Takes.INTEGER;
import static io.millrace.sql.function.Takes.TEXT;
import static io.millrace.sql.function.Takes.takes;

import io.millrace.sql.function.Argument;
import io.millrace.sql.function.Composition;
import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.Kernels;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.ScalarFunction;
import io.millrace.sql.function.Takes;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.Column;
import io.millrace.values.column.StringInput;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.hash.CityHash;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.JsonScan;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.number.NumberType;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Groups URLs by site and by levels of their paths, and cuts parts from them. */
public final class SiteFunctions implements FunctionFamily {
    private static final Pattern WWW = Pattern.compile("^([^/]*+//(?:[^/@]*+@)?)www\\.");
    private static final Pattern HOST = Pattern.compile(
            "(?:(?:[A-Za-z][A-Za-z0-9+.-]*+:)?//)?+(?:[^/?#@]*+@)?+(?:\\[([\\p{XDigit}:]++)]|([^/?#:. ]*+\\.[^/?#: ]++)(?! ))");

    @Override
    public void register(FunctionRegistry.Registration r) {
        UrlFunctions.part(r, "firstSignificantSubdomain", url -> url.host().withoutWww().site().before('.'));
        UrlFunctions.part(r, "cutToFirstSignificantSubdomain", url -> url.host().withoutWww().site());
        UrlFunctions.part(r, "cutToFirstSignificantSubdomainWithWWW", url -> url.host().site());
        edit(r, "cutWWW", url -> WWW.matcher(url).replaceFirst("$1"));
        edit(r, "domainRFC", SiteFunctions::host);
        edit(r, "domainWithoutWWWRFC", url -> withoutWww(host(url)));
        r.add("topLevelDomainRFC", takes(TEXT),
                Composition.of(f -> f.call("topLevelDomain", f.call("domainRFC", f.argument(0)))));
        r.add("encodeURLFormComponent", takes(TEXT), Composition.of(
                f -> f.call("replaceAll", f.call("encodeURLComponent", f.argument(0)), f.text("%20"), f.text("+"))));
        r.add("cutURLParameter", takes(TEXT, TEXT.or(Takes.arrayOf(TEXT))), (a, c) -> cutParameters(a));
        r.add("URLHierarchy", takes(TEXT), (a, c) -> levels(true));
        r.add("URLPathHierarchy", takes(TEXT), (a, c) -> levels(false));
        ScalarFunction ofLevel = Composition.of(f -> f.call("URLHash", f.call("arrayElement",
                f.call("URLHierarchy", f.argument(0)), f.call("plus", f.argument(1), f.integer(1)))));
        r.add("URLHash", takes(TEXT).optional(INTEGER),
                (a, c) -> a.size() == 2 ? ofLevel.resolve(a, c)
                        : Kernels.measureString("URLHash", a, NumberType.UINT64, (b, from, end) -> CityHash.hash(b,
                                from, end - from - (end > from && "/?#".indexOf(b[end - 1]) >= 0 ? 1 : 0))));
    }

    /** @param edit sees a char for each byte */
    private static void edit(FunctionRegistry.Registration r, String name, UnaryOperator<String> edit) {
        TextEditFunctions.map(r, name,
                (b, from, end, out) -> SearchFunctions.put(out, edit.apply(SearchFunctions.latin1(b, from, end))));
    }

    private static String withoutWww(String host) {
        return host.startsWith("www.") ? host.substring(4) : host;
    }

    private static String host(String url) {
        Matcher host = HOST.matcher(url);
        return host.lookingAt() ? host.group(host.group(1) == null ? 2 : 1) : "";
    }

    private static Resolved cutParameters(List<Argument> a) {
        Column given = a.get(1).constant();
        if (given == null) {
            throw new UserException(ErrorCode.ILLEGAL_COLUMN,
                    "Argument 2 of function cutURLParameter must be constant");
        }
        Column texts = given instanceof ArrayColumn ? ColumnShapes.compact(given).elements() : given;
        StringInput names = StringInput.of(texts);
        return Kernels.mapString("cutURLParameter", a.subList(0, 1), (b, from, end, out) -> {
            int start = out.length();
            out.put(b, from, end - from);
            for (int name = 0; name < texts.rowCount(); name++) {
                cutParameter(out, start, names, name);
            }
        });
    }

    /** Cuts a parameter, and an ampersand beside it, out of the URL that the sink has from {@code from} on. */
    private static void cutParameter(ByteSink url, int from, StringInput names, int name) {
        byte[] b = url.array();
        int end = url.length();
        int start = UrlPart.parameterStart(b, from, end, names, name);
        if (start == end) {
            return;
        }
        int stop = UrlPart.parameterEnd(b, start, end);
        if (stop < end && b[stop] == '&') {
            stop++;
        } else if (b[start - 1] == '&') {
            start--;
        }
        System.arraycopy(b, stop, b, start, end - stop);
        url.truncate(end - (stop - start));
    }

    private static Resolved levels(boolean hasRoot) {
        return SplitFunctions.pieces(0, (in, row, out) -> {
            byte[] b = in.bytes();
            int start = in.start(row);
            int end = in.end(row);
            int path = pathStart(b, start, end);
            if (hasRoot && start < end) {
                out.append(b, start, Math.min(path + 1, end) - start);
            }
            int from = hasRoot ? start : path;
            for (int at = path + 1; at < end;) {
                int levelEnd = UrlPart.levelEnd(b, at, end);
                if (levelEnd > at) {
                    out.append(b, from, Math.min(levelEnd + 1, end) - from);
                }
                at = levelEnd + 1;
            }
        });
    }

    /** After the host; {@code end} unless the URL starts with a scheme of small letters and digits. */
    private static int pathStart(byte[] b, int from, int end) {
        int at = from;
        while (at < end && (b[at] >= 'a' && b[at] <= 'z' || JsonScan.isDigit(b[at]))) {
            at++;
        }
        boolean hasScheme = at > from && end - at > 3 && b[at] == ':' && b[at + 1] == '/' && b[at + 2] == '/';
        return hasScheme ? UrlPart.levelEnd(b, at + 3, end) : end;
    }
}
