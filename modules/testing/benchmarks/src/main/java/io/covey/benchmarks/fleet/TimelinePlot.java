package io.covey.benchmarks.fleet;

import io.covey.benchmarks.report.DriverFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/** Draws the timeline of a run as an SVG image, with one panel per quantity. */
final class TimelinePlot {
    private static final int LEFT = 60;
    private static final int WIDTH = 720;
    private static final int PANEL_HEIGHT = 90;
    private static final int PANEL_SPACING = 130;
    private static final int TOP = 50;
    private static final int BOTTOM = TOP + 2 * PANEL_SPACING + PANEL_HEIGHT;
    private static final int TICK_SECONDS = 10;

    private final StringBuilder svg = new StringBuilder();
    private final List<Interval> timeline;

    private TimelinePlot(List<Interval> timeline) {
        this.timeline = timeline;
    }

    static void write(Path file, List<Interval> timeline, Map<Integer, String> marks) {
        write(file, timeline, marks, "PUBACK latency, p99 in ms", Interval::ackP99Millis);
    }

    /** Writes a plot whose last panel shows the given latency. */
    static void write(
            Path file,
            List<Interval> timeline,
            Map<Integer, String> marks,
            String latencyTitle,
            ToDoubleFunction<Interval> latency) {
        try {
            Files.writeString(file, new TimelinePlot(timeline).draw(marks, latencyTitle, latency));
        } catch (IOException failure) {
            throw new DriverFailure("cannot write the plot to " + file + ": " + failure);
        }
    }

    private String draw(Map<Integer, String> marks, String latencyTitle, ToDoubleFunction<Interval> latency) {
        svg.append("<svg xmlns='http://www.w3.org/2000/svg' width='800' height='430' font-family='sans-serif'"
                + " font-size='12'>\n<rect width='800' height='430' fill='white'/>\n");
        panel(TOP, "Connected devices", second -> (double) second.connected);
        panel(TOP + PANEL_SPACING, "Deliveries per second", second -> (double) second.delivered);
        panel(TOP + 2 * PANEL_SPACING, latencyTitle, latency);
        int step = TICK_SECONDS * (1 + timeline.size() / (15 * TICK_SECONDS));
        for (int second = 0; second <= timeline.size(); second += step) {
            text(x(second), BOTTOM + 18, "middle", second + " s");
        }
        int row = 0;
        for (Map.Entry<Integer, String> mark : marks.entrySet()) {
            int x = x(mark.getKey());
            int y = 12 + 14 * (row++ % 2); // two rows, so that the labels of short steps do not overlap
            svg.append("<path d='M" + x + " " + (y + 4) + "V" + BOTTOM + "' stroke='#b42318' stroke-dasharray='4'/>\n");
            text(x, y, "middle", mark.getValue());
        }
        return svg.append("</svg>\n").toString();
    }

    private void panel(int top, String title, ToDoubleFunction<Interval> value) {
        double highest = Math.max(2, timeline.stream().mapToDouble(value).max().orElse(0));
        double unit = Math.pow(10, Math.floor(Math.log10(highest)));
        long scale = Math.round(Math.ceil(highest / unit) * unit);
        text(LEFT, top - 8, "start", title);
        for (int half = 0; half <= 2; half++) {
            int y = top + PANEL_HEIGHT - half * PANEL_HEIGHT / 2;
            svg.append("<path d='M" + LEFT + " " + y + "h" + WIDTH + "' stroke='#ddd'/>\n");
            text(LEFT - 6, y + 4, "end", String.format(Locale.ROOT, "%,d", scale * half / 2));
        }
        svg.append("<polyline fill='none' stroke='#175cd3' stroke-width='2' points='");
        for (int i = 0; i < timeline.size(); i++) {
            long height = Math.round(value.applyAsDouble(timeline.get(i)) / scale * PANEL_HEIGHT);
            svg.append(x(i + 1) + "," + (top + PANEL_HEIGHT - height) + " ");
        }
        svg.append("'/>\n");
    }

    private int x(int second) {
        return LEFT + second * WIDTH / timeline.size();
    }

    private void text(int x, int y, String anchor, String text) {
        String escaped = text.replace("&", "&amp;").replace("<", "&lt;");
        svg.append("<text x='" + x + "' y='" + y + "' text-anchor='" + anchor + "'>" + escaped + "</text>\n");
    }
}
