package io.millrace.sql.fill;

import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The series of one key.
 *
 * @param to exclusive; {@link FillScale#END} without TO
 */
public record FillAxis(FillScale scale, OptionalLong from, long to, FillStride step, @Nullable FillStride staleness,
        boolean nullsFirst) {}
