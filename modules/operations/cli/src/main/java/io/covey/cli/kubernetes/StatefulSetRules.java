package io.covey.cli.kubernetes;

import java.math.BigDecimal;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Rejects a StatefulSet that the API server would reject only after Helm has changed the other objects. */
record StatefulSetRules(InstalledRelease installed, Manifest next, Consumer<String> reject) {
    private static final Pattern QUANTITY = Pattern.compile("([\\d.]+(?:[eE]\\d{1,2})?)([mkKMGTPE]?)(i?)");
    private static final String RECREATE =
            "keep it, or recreate the StatefulSet as under \"Grow the volumes\" in docs/guides/operate/kubernetes-scaling.md";

    void check() {
        Manifest before = installed.statefulSet();
        if (!before.exists()) {
            return;
        }
        requireEqual(
                "nameOverride",
                set -> set.text("spec", "selector", "matchLabels", "app.kubernetes.io/name"),
                "keep it");
        requireEqual("persistence.enabled", set -> claimOf(set).exists(), "restore a backup into a new release");
        for (String field : List.of("serviceName", "podManagementPolicy")) {
            requireEqual("merge.StatefulSet.spec." + field, set -> set.text("spec", field), RECREATE);
        }
        if (claimOf(before).exists() && claimOf(next).exists()) {
            if (compare(requestOf(claimOf(before)), requestOf(claimOf(next))) != 0) {
                requireEqual("persistence.size", set -> requestOf(claimOf(set)), RECREATE);
            }
            requireEqual("persistence.storageClass", set -> claimOf(set).text("spec", "storageClassName"), RECREATE);
            requireEqual("persistence.accessModes", set -> claimOf(set).text("spec", "accessModes"), RECREATE);
            requireEqual(
                    "persistence.annotations",
                    set -> claimOf(set).at("metadata", "annotations").fields(),
                    RECREATE);
            requireEqual(
                    "merge.StatefulSet.spec.volumeClaimTemplates",
                    set -> set.list("spec", "volumeClaimTemplates").stream()
                            .map(Manifest::name)
                            .toList(),
                    RECREATE);
        }
    }

    private void requireEqual(String value, Function<Manifest, Object> field, String remedy) {
        Object before = field.apply(installed.statefulSet());
        Object after = field.apply(next);
        if (!before.equals(after)) {
            reject.accept(
                    value + ": a StatefulSet cannot change it from '" + before + "' to '" + after + "'; " + remedy);
        }
    }

    /** Reports the existing claims that are smaller than the values say, since Kubernetes uses them as they are. */
    void reportSmallClaims(Consumer<String> warn) {
        String wanted = requestOf(claimOf(next));
        for (Manifest claim : installed.claims()) {
            String capacity = claim.text("status", "capacity", "storage");
            String size = capacity.isEmpty() ? requestOf(claim) : capacity;
            if (compare(size, wanted) < 0) {
                warn.accept("the volume claim " + claim.name() + " has " + size + ", less than persistence.size="
                        + wanted + "; expand it");
            }
        }
    }

    private static Manifest claimOf(Manifest set) {
        return set.list("spec", "volumeClaimTemplates").stream().findFirst().orElse(new Manifest(null));
    }

    private static String requestOf(Manifest claim) {
        return claim.text("spec", "resources", "requests", "storage");
    }

    /** Compares quantities by value, because the API server stores 1.5Ti as 1536Gi. */
    private static int compare(String first, String second) {
        return bytesOf(first).compareTo(bytesOf(second));
    }

    private static BigDecimal bytesOf(String quantity) {
        Matcher parts = QUANTITY.matcher(quantity);
        if (!parts.matches()) {
            return BigDecimal.ZERO;
        }
        BigDecimal number = new BigDecimal(parts.group(1));
        BigDecimal base = BigDecimal.valueOf(parts.group(3).isEmpty() ? 1000 : 1024);
        return parts.group(2).equals("m")
                ? number.movePointLeft(3)
                : number.multiply(base.pow(" KMGTPE".indexOf(parts.group(2).toUpperCase(Locale.ROOT))));
    }
}
