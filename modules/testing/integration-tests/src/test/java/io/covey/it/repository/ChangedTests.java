package io.covey.it.repository;

import static java.util.stream.Collectors.toSet;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Selects the classes of the slower suites that a change concerns. {@code .ci/run changed} starts this file from its
 * source, before anything is built, so it may use only the JDK.
 */
final class ChangedTests {
    static final String RULES = ".ci/changed.rules";
    static final String GATE = ".ci/gate.list";
    static final String INTEGRATION_TESTS = "modules/testing/integration-tests/src/test/java/";

    private static final String TESTS = "/src/test/java/";
    private static final String SLOW = "slow";
    private static final Pattern TAG = Pattern.compile("(?m)^( *)@(?:Tag\\(\"(\\w+)\"\\)|Timed\\b)");
    private static final Pattern TYPE_NAME = Pattern.compile("\\b[A-Z]\\w+");
    private static final Pattern COMMENT = Pattern.compile("(?ms)^ *(//[^\n]*|/\\*.*?\\*/)");

    /** A file under {@code src/test/java}, with the suites that run it and the type names that it mentions. */
    record Source(String path, Set<String> suites, Set<String> mentions) {
        String className() {
            return path.substring(path.indexOf(TESTS) + TESTS.length(), path.lastIndexOf('.'))
                    .replace('/', '.');
        }

        String module() {
            return path.substring(0, path.indexOf(TESTS));
        }

        boolean isNamed(String glob) {
            return className().matches("(.*\\.)?" + glob.replace(".", "\\.").replace("*", "\\w*"));
        }
    }

    /** Selects classes if a changed path contains one of the patterns. */
    record Rule(List<Pattern> paths, List<String> classes) {}

    private final List<Source> sources = new ArrayList<>();
    private final List<Rule> rules = new ArrayList<>();
    private final Map<String, String> suiteByTag =
            new HashMap<>(Map.of("sampled", "search", "timed", "timing", SLOW, SLOW));
    private final List<Pattern> gate;

    ChangedTests(Path root) throws IOException {
        String pom = Files.readString(root.resolve("pom.xml"));
        gate = words(withoutComments(root.resolve(GATE)))
                .map(glob -> Pattern.compile(INTEGRATION_TESTS + glob.replace("*", "\\w*")))
                .toList();
        values(pom, "suite.tags").flatMap(tags -> Stream.of(tags.split("\\|"))).forEach(s -> suiteByTag.put(s, s));
        for (String module : values(pom, "module").toList()) {
            Path tests = root.resolve(module + TESTS);
            try (Stream<Path> files = Files.isDirectory(tests) ? Files.walk(tests) : Stream.empty()) {
                for (Path file : files.filter(f -> f.toString().endsWith(".java"))
                        .sorted()
                        .toList()) {
                    sources.add(source(root.relativize(file).toString(), Files.readString(file)));
                }
            }
        }
        for (String rule : withoutComments(root.resolve(RULES)).strip().split("\n\\s*\n")) {
            String[] sides = rule.split("->", -1);
            if (sides.length != 2) {
                throw new IllegalArgumentException(RULES + ": expected PATH... -> CLASS..., but found: " + rule);
            }
            rules.add(new Rule(
                    words(sides[0])
                            .map(path -> Pattern.compile(path, Pattern.CASE_INSENSITIVE))
                            .toList(),
                    words(sides[1]).toList()));
        }
    }

    /** Reads changed paths from the input, and prints a line for each class: suites, module, name and reason. */
    public static void main(String[] arguments) throws IOException {
        List<String> changed = new ArrayList<>();
        for (String line; (line = IO.readln()) != null; ) {
            changed.add(line);
        }
        new ChangedTests(Path.of("").toAbsolutePath())
                .select(changed)
                .forEach((test, reason) -> IO.println(
                        String.join("\t", String.join(",", test.suites()), test.module(), test.className(), reason)));
    }

    List<Rule> rules() {
        return rules;
    }

    /** Returns a pattern for the paths of each entry in the gate's list. */
    List<Pattern> gate() {
        return gate;
    }

    boolean isInGate(String path) {
        return gate.stream().anyMatch(entry -> entry.matcher(path).matches());
    }

    List<Source> slowClasses() {
        return sources.stream().filter(source -> !source.suites().isEmpty()).toList();
    }

    /** Returns the classes that these paths concern, each with the first reason to run it. */
    Map<Source, String> select(Collection<String> changed) {
        SortedMap<String, String> reasons = new TreeMap<>();
        List<Source> slow = slowClasses();
        for (Rule rule : rules) {
            changed.stream()
                    .filter(path -> !path.contains(TESTS) && matches(rule, path))
                    .findFirst()
                    .ifPresent(path -> slow.stream()
                            .filter(test -> rule.classes().stream().anyMatch(test::isNamed))
                            .forEach(test -> reasons.putIfAbsent(test.path(), "a rule for " + shorten(path))));
        }
        for (Source test : slow) {
            changed.stream()
                    .filter(path -> test.suites().contains(SLOW) && path.startsWith(test.module() + "/src/main/"))
                    .findFirst()
                    .ifPresent(path -> reasons.putIfAbsent(test.path(), "in the module of " + shorten(path)));
        }
        for (Source source : sources) {
            if (changed.contains(source.path())) {
                users(source).forEach(user -> reasons.putIfAbsent(user.path(), "uses " + shorten(source.path())));
                reasons.put(source.path(), "changed");
            }
        }
        Map<Source, String> selected = new LinkedHashMap<>();
        slow.stream()
                .filter(test -> reasons.containsKey(test.path()))
                .forEach(test -> selected.put(test, reasons.get(test.path())));
        return selected;
    }

    static boolean matches(Rule rule, String path) {
        return rule.paths().stream().anyMatch(pattern -> pattern.matcher(path).find());
    }

    /** Returns the test sources of a module that mention this one, directly or through fixtures. */
    private Set<Source> users(Source changed) {
        Set<Source> users = new HashSet<>();
        Deque<Source> pending = new ArrayDeque<>(List.of(changed));
        while (!pending.isEmpty()) {
            String name = pending.pop().className().replaceAll(".*\\.", "");
            for (Source source : sources) {
                if (source.mentions().contains(name) && source.module().equals(changed.module()) && users.add(source)) {
                    pending.add(source);
                }
            }
        }
        return users;
    }

    private Source source(String path, String text) {
        String code = COMMENT.matcher(text).replaceAll("");
        Set<String> suites = new TreeSet<>();
        boolean isWhollyInASuite = false;
        for (MatchResult annotation : TAG.matcher(code).results().toList()) {
            String tag = annotation.group(2) == null ? "timed" : annotation.group(2);
            if (suiteByTag.containsKey(tag)) {
                suites.add(suiteByTag.get(tag));
                isWhollyInASuite |= annotation.group(1).isEmpty() && tag.equals(suiteByTag.get(tag));
            }
        }
        if (path.startsWith(INTEGRATION_TESTS) && path.endsWith("Test.java") && !isWhollyInASuite && !isInGate(path)) {
            suites.add(SLOW);
        }
        return new Source(
                path,
                suites,
                TYPE_NAME.matcher(code).results().map(MatchResult::group).collect(toSet()));
    }

    private static String withoutComments(Path file) throws IOException {
        return Files.readString(file).replaceAll("(?m)^#.*", "");
    }

    private static String shorten(String path) {
        return path.replaceAll(".*/io/covey/", "");
    }

    private static Stream<String> words(String text) {
        return Stream.of(text.split("\\s+")).filter(word -> !word.isEmpty());
    }

    private static Stream<String> values(String pom, String element) {
        return Pattern.compile("<" + element + ">(.*?)<").matcher(pom).results().map(match -> match.group(1));
    }
}
