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
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.number.NumberType;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Groups URLs by site and by levels of their paths, and cuts parts from them. */
public final class SiteFunctions implements FunctionFamily {
    /**
     * Labels under which countries register sites, as in co.uk. ClickHouse has a list of public suffixes instead. This rule never
     * changes, so its results can be stored in keys.
     */
    private static final Set<String> CATEGORIES = Set.of("com", "net", "org", "co", "gov", "edu", "mil", "ac", "ne",
            "or", "go", "gob", "gouv");
    private static final Pattern WWW = Pattern.compile("^([^/]*+//(?:[^/@]*+@)?)www\\.");
    private static final Pattern HOST = Pattern.compile(
            "(?:(?:[A-Za-z][A-Za-z0-9+.-]*+:)?//)?+(?:[^/?#@]*+@)?+(?:\\[([\\p{XDigit}:]++)]|([^/?#:. ]*+\\.[^/?#: ]++)(?! ))");
    private static final Pattern ROOT = Pattern.compile("[a-z0-9]++://(?=.)[^/?#]*+", Pattern.DOTALL);
    private static final Pattern LEVEL = Pattern.compile("[^/?#]++[/?#]?");

    @Override
    public void register(FunctionRegistry.Registration r) {
        UrlFunctions.part(r, "firstSignificantSubdomain",
                url -> UrlFunctions.beforeAny(site(withoutWww(UrlFunctions.domain(url))), "."));
        UrlFunctions.part(r, "cutToFirstSignificantSubdomain", url -> site(withoutWww(UrlFunctions.domain(url))));
        UrlFunctions.part(r, "cutToFirstSignificantSubdomainWithWWW", url -> site(UrlFunctions.domain(url)));
        UrlFunctions.part(r, "cutWWW", url -> WWW.matcher(url).replaceFirst("$1"));
        UrlFunctions.part(r, "domainRFC", SiteFunctions::host);
        UrlFunctions.part(r, "domainWithoutWWWRFC", url -> withoutWww(host(url)));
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

    static String withoutWww(String host) {
        return host.startsWith("www.") ? host.substring(4) : host;
    }

    private static String host(String url) {
        Matcher host = HOST.matcher(url);
        return host.lookingAt() ? host.group(host.group(1) == null ? 2 : 1) : "";
    }

    private static String site(String host) {
        int last = host.lastIndexOf('.');
        int second = host.lastIndexOf('.', last - 1);
        boolean isCategory = second >= 0 && host.length() - last == 3
                && CATEGORIES.contains(host.substring(second + 1, last));
        return host.endsWith(".") ? "" : host.substring((isCategory ? host.lastIndexOf('.', second - 1) : second) + 1);
    }

    private static Resolved cutParameters(List<Argument> a) {
        Column given = a.get(1).constant();
        if (given == null) {
            throw new UserException(ErrorCode.ILLEGAL_COLUMN,
                    "Argument 2 of function cutURLParameter must be constant");
        }
        Column texts = given instanceof ArrayColumn ? ColumnShapes.compact(given).elements() : given;
        List<String> starts = IntStream.range(0, texts.rowCount())
                .mapToObj(i -> StringInput.of(texts).latin1(i) + "=")
                .toList();
        return Kernels.mapString("cutURLParameter", a.subList(0, 1), (b, from, end, out) -> {
            String url = SearchFunctions.latin1(b, from, end);
            for (String start : starts) {
                url = withoutParameter(url, start);
            }
            SearchFunctions.put(out, url);
        });
    }

    private static String withoutParameter(String url, String start) {
        for (int at = UrlFunctions.beforeAny(url, "?#").length() + 1; at < url.length(); at++) {
            char before = url.charAt(at - 1);
            if ("?#&".indexOf(before) >= 0 && url.startsWith(start, at)) {
                int end = at + UrlFunctions.beforeAny(url.substring(at), "&#").length();
                return url.startsWith("&", end) ? url.substring(0, at) + url.substring(end + 1)
                        : url.substring(0, before == '&' ? at - 1 : at) + url.substring(end);
            }
        }
        return url;
    }

    private static Resolved levels(boolean hasRoot) {
        return SplitFunctions.pieces(0, (in, row, out) -> {
            String url = in.latin1(row);
            Matcher root = ROOT.matcher(url);
            int path = root.lookingAt() ? root.end() : url.length();
            if (hasRoot && !url.isEmpty()) {
                out.append(in.bytes(), in.start(row), Math.min(path + 1, url.length()));
            }
            int from = hasRoot ? 0 : path;
            for (Matcher level = LEVEL.matcher(url).region(path, url.length()); level.find();) {
                out.append(in.bytes(), in.start(row) + from, level.end() - from);
            }
        });
    }
}
