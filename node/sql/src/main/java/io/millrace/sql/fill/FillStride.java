package io.millrace.sql.fill;

/** The distance that STEP or STALENESS names. */
public interface FillStride {
    /** One stride on; {@link FillScale#END} if there is no such position. */
    long after(long position);

    /** Any number of whole strides towards a later position, without passing it. */
    default long near(long position, long target) {
        return position;
    }
}
