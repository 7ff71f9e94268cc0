package io.millrace.sql.function.builtin;

import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;

/** Names from other SQL dialects for functions that we have. Registered after all other families. */
final class OtherNames implements FunctionFamily {
    @Override
    public void register(FunctionRegistry.Registration r) {
        r.alias("alphaTokens", "splitByAlpha");
        r.alias("arrayRemove", "array_remove");
        r.alias("arrayStringConcat", "array_to_string");
        r.alias("byteHammingDistance", "mismatches");
        r.alias("concat", "concatAssumeInjective");
        r.alias("currentDatabase", "current_database");
        r.alias("currentUser", "current_user");
        r.alias("currentUser", "session_user");
        r.alias("editDistance", "levenshteinDistance");
        r.alias("editDistanceUTF8", "levenshteinDistanceUTF8");
        r.alias("fromDaysSinceYearZero", "FROM_DAYS");
        r.alias("fromUTCTimestamp", "from_utc_timestamp");
        r.alias("indexOf", "indexOfAssumeSorted");
        r.alias("isValidASCII", "isASCII");
        r.alias("length", "CARDINALITY");
        r.alias("moduloOrNull", "modOrNull");
        r.alias("positionCaseInsensitive", "instr");
        r.alias("positiveModuloOrNull", "pmodOrNull");
        r.alias("regexpExtract", "REGEXP_SUBSTR");
        r.alias("toDate", "DATE");
        r.alias("toDateTime", "toDateTime32");
        r.alias("toDaysSinceYearZero", "TO_DAYS");
        r.alias("toLastDayOfMonth", "LAST_DAY");
        r.alias("toTime", "toTimeWithFixedDate");
        r.alias("toUTCTimestamp", "to_utc_timestamp");
        r.alias("UTCTimestamp", "UTC_timestamp");
        r.alias("widthBucket", "width_bucket");
    }
}
