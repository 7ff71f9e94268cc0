package io.millrace.coordination.codec;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Changes how a record component, a sealed interface or one of its records is stored. See the package for the defaults. */
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.RECORD_COMPONENT, ElementType.TYPE})
public @interface Stored {
    /** In JSON, the name of the field or the variant. On a sealed interface, the field that names the variant. */
    String value() default "";

    /** In JSON, the fields of this record stand among those of the enclosing one. */
    boolean inline() default false;

    /** The JSON that a missing field stands for, such as {@code 0} or {@code []}. */
    String orElse() default "";

    /** The field is not written while it equals {@link #orElse}. */
    boolean omitDefault() default false;

    /** The component is written after those without this mark, because a later release added it. */
    boolean last() default false;

    /** In bytes, the number from 1 to 255 that stands for this variant. If only one variant has none, it is 0; otherwise names are written. */
    int tag() default 0;
}
