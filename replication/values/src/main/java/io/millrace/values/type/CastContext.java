package io.millrace.values.type;

import java.time.ZoneId;

/** What a type's cast rules may ask for. */
public interface CastContext {
    /** The zone of times that name none. */
    ZoneId serverZone();

    /** CAST between any two types: for elements, and for a way through a third type. */
    Conversion between(DataType from, DataType to);
}
