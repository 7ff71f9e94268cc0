package io.millrace.sql.function.number;

/** The gamma, beta and error functions, to about 13 digits. The results are the same on every machine. */
public final class SpecialMath {
    private static final int FRACTION_TERMS = 400;
    /** From here on, a few terms of Stirling's series are enough. */
    private static final int STIRLING_FROM = 15;
    private static final int MAX_FINITE_GAMMA = 171;

    private SpecialMath() {}

    /** The logarithm of the absolute value of the gamma function. */
    static double logGamma(double x) {
        if (Double.isInfinite(x) || (x <= 0 && x == Math.rint(x))) {
            return Double.POSITIVE_INFINITY;
        }
        if (x < 0) {
            return StrictMath.log(Math.PI / Math.abs(StrictMath.sin(Math.PI * x))) - logGamma(1 - x);
        }
        if (x == Math.rint(x) && x < STIRLING_FROM) {
            return StrictMath.log(gamma(x));
        }
        double z = x;
        double product = 1;
        for (; z < STIRLING_FROM; z++) {
            product *= z;
        }
        double w = 1 / (z * z);
        double series = (1.0 / 12 - w * (1.0 / 360 - w * (1.0 / 1260 - w * (1.0 / 1680 - w / 1188)))) / z;
        return (z - 0.5) * StrictMath.log(z) - z + StrictMath.log(Math.sqrt(2 * Math.PI) / product) + series;
    }

    static double gamma(double x) {
        if (x != Math.rint(x) || x > MAX_FINITE_GAMMA) {
            return (x < 0 && Math.floor(x) % 2 != 0 ? -1 : 1) * StrictMath.exp(logGamma(x));
        }
        if (x <= 0) {
            return x == 0 ? 1 / x : Double.NaN;
        }
        double product = 1;
        for (int i = 2; i < x; i++) {
            product *= i;
        }
        return product;
    }

    static double erf(double x) {
        if (Math.abs(x) >= 1) {
            return Math.copySign(1 - erfc(Math.abs(x)), x);
        }
        double series = 1;
        for (int n = 25; n > 0; n--) {
            series = 1 + series * 2 * x * x / (2 * n + 1);
        }
        return 2 * x * series * StrictMath.exp(-x * x) / Math.sqrt(Math.PI);
    }

    static double erfc(double x) {
        if (x < 1) {
            return 1 - erf(x);
        }
        double fraction = x;
        for (int n = FRACTION_TERMS; n > 0; n--) {
            fraction = x + n / 2.0 / fraction;
        }
        return StrictMath.exp(-x * x) / Math.sqrt(Math.PI) / fraction;
    }

    /** The regularized incomplete beta function, by its continued fraction. */
    public static double regularizedBeta(double x, double a, double b) {
        return x > (a + 1) / (a + b + 2) ? 1 - lowerBeta(1 - x, b, a) : lowerBeta(x, a, b);
    }

    private static double lowerBeta(double x, double a, double b) {
        double fraction = 1;
        for (int m = FRACTION_TERMS; m >= 0; m--) {
            double at = a + 2 * m;
            fraction = 1 - (a + m) * (a + b + m) * x / (at * (at + 1)) / fraction;
            if (m > 0) {
                fraction = 1 + m * (b - m) * x / ((at - 1) * at) / fraction;
            }
        }
        return StrictMath
                .exp(logGamma(a + b) - logGamma(a) - logGamma(b) + a * StrictMath.log(x) + b * StrictMath.log1p(-x)) / a
                / fraction;
    }
}
