package io.covey.management.access;

import io.covey.management.dashboard.DashboardRoutes;
import io.covey.management.http.ApiRouter;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.RoutingContext;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.Locale;
import org.apache.commons.text.StringEscapeUtils;
import org.jspecify.annotations.Nullable;

/**
 * The HTML error pages, in English and Chinese, for a browser that is denied access to the dashboard. API clients get
 * JSON instead.
 */
enum AccessDeniedPage {
    /** The credentials are missing or wrong. */
    CREDENTIALS(
            "Authentication required",
            "On the node, as its user or root, run <pre>covey dashboard</pre> and open the link that it prints. Users of"
                    + " <code>management.users-file</code> can <a href=\"{root}\">enter a password</a>.{form}",
            "请登录",
            "请在节点上以节点的用户或 root 身份执行 <pre>covey dashboard</pre>然后打开它输出的链接。"
                    + "<code>management.users-file</code> 中的用户可以<a href=\"{root}\">输入密码</a>。{form}"),
    /** The node does not know yet whether it needs credentials. */
    STARTING(
            "The node is starting",
            "Reload the page when the node has joined its cluster and loaded its data. To see what it is waiting for, run"
                    + " <code>covey health</code> or <code>covey dashboard</code> on the node.",
            "节点正在启动",
            "请在节点加入集群并加载数据后刷新页面。要查看它在等待什么，请在节点上执行 <code>covey health</code> 或" + " <code>covey dashboard</code>。"),
    /** Single sign-on has failed. The page adds the cause. */
    SIGN_IN_FAILED(
            "Signing in has failed",
            "<a href=\"{root}auth/login\">Sign in again</a>, or <a href=\"{root}?login=password\">use a password</a>"
                    + " of <code>management.users-file</code>. To use another account, sign out at the identity provider first.{form}",
            "登录失败",
            "请<a href=\"{root}auth/login\">重新登录</a>，或使用 <code>management.users-file</code> 中的"
                    + "<a href=\"{root}?login=password\">密码登录</a>。如需更换账号，请先在身份提供方退出登录。{form}"),

    /** The session has ended, but not that at the identity provider. */
    SIGNED_OUT(
            "You have signed out",
            "Your session at the identity provider continues. <a href=\"{root}auth/login\">Sign in again</a>",
            "已退出登录",
            "您在身份提供方的会话仍然有效。<a href=\"{root}auth/login\">重新登录</a>"),

    /** A token of the identity provider is required, and browsers cannot sign in. */
    TOKEN(
            "Authentication required",
            "This dashboard needs a token of the identity provider. Open it through your authenticating proxy, or set"
                    + " <code>management.oidc.client-id</code> to sign in here.{form}",
            "请登录",
            "此控制台需要身份提供方的令牌。请通过认证代理打开，或设置 <code>management.oidc.client-id</code> 以便在此登录。{form}"),

    /** Authentication is rate-limited or overloaded. */
    LATER(
            "Please wait a moment",
            "There were too many authentication attempts. Reload the page in a minute.",
            "请稍候",
            "登录尝试次数过多。请一分钟后刷新页面。"),
    /** The Host header is not allowed (DNS rebinding protection). */
    NAME(
            "This host name is not allowed",
            "Open the dashboard by the node's address or as <code>localhost</code>, or add the name to"
                    + " <code>management.allowed-hosts</code>.",
            "节点不认识这个主机名",
            "请用节点的 IP 地址或 <code>localhost</code> 打开控制台，或者把该主机名加入 <code>management.allowed-hosts</code>。"),
    /** The request is cross-site, for example from a frame in another site. */
    FOREIGN(
            "Open the dashboard directly",
            "Another site tried to embed it. Type the node's address into the browser.",
            "请直接打开控制台",
            "有其他网站试图嵌入此页面。请在浏览器地址栏中输入节点地址。");

    private static final String STYLE =
            "body{font:16px/1.6 system-ui,sans-serif;max-width:36rem;margin:15vh auto;padding:0 1.5rem}"
                    + "h1{font-size:1.5rem;line-height:1.3}pre{overflow:auto;padding:.8rem;border:1px solid #8886;border-radius:8px;white-space:pre-wrap}"
                    + "input,button{font:inherit;padding:.3rem .6rem}";

    /** Sends the token in a header, so that it passes the usual check and appears in no URL. */
    private static final String SCRIPT = "const form=document.forms[0];form.onsubmit=async(event)=>{"
            + "event.preventDefault();try{const response=await fetch(form.dataset.root+'auth/token',{method:'POST',"
            + "headers:{'x-covey-dashboard':'1',authorization:'Bearer '+form.token.value.trim()}});"
            + "if(response.ok){localStorage.setItem('covey.key',response.headers.get('x-covey-key'));"
            + "const hash=location.hash;history.replaceState(null,'',form.dataset.root+hash);location.reload()}"
            + "else{form.failure.value=(await response.json()).error}"
            + "}catch(failure){form.failure.value=failure.message}}";

    private static final String FORM = "</p><form data-root=\"{root}\"><label>%s <input id=\"token\" type=\"password\""
            + " autocomplete=\"off\" required></label> <button>%s</button><p><output id=\"failure\"></output></p></form>"
            + "<script>" + SCRIPT + "</script><p>";

    private static final String POLICY =
            "default-src 'none'; style-src 'sha256-" + hash(STYLE) + "'; script-src 'sha256-" + hash(SCRIPT)
                    + "'; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

    private final String title;
    private final String advice;
    private final String chineseTitle;
    private final String chineseAdvice;

    AccessDeniedPage(String title, String advice, String chineseTitle, String chineseAdvice) {
        this.title = title;
        this.advice = advice;
        this.chineseTitle = chineseTitle;
        this.chineseAdvice = chineseAdvice;
    }

    /** Returns whether the request is a browser loading the dashboard page, rather than an API call. */
    static boolean isWanted(HttpServerRequest request) {
        String accepted = request.getHeader(HttpHeaders.ACCEPT);
        return ApiRouter.isRead(request)
                && ("/".equals(request.path()) || String.valueOf(request.path()).startsWith("/auth/"))
                && accepted != null
                && accepted.contains("text/html");
    }

    /** @param cause shown below the advice; may be empty */
    void send(RoutingContext context, int status, String cause) {
        String root = "/".equals(context.request().path()) ? "./" : "../";
        boolean chinese = prefersChinese(context.request().getHeader(HttpHeaders.ACCEPT_LANGUAGE));
        String heading = chinese ? chineseTitle : title;
        String form = chinese ? FORM.formatted("API 令牌", "登录") : FORM.formatted("API token", "Sign in");
        DashboardRoutes.secure(context.response(), POLICY)
                .setStatusCode(status)
                .putHeader(HttpHeaders.CONTENT_TYPE, "text/html; charset=utf-8")
                .end("<!doctype html><html lang=\"" + (chinese ? "zh-CN" : "en")
                        + "\"><head><meta charset=\"utf-8\"><meta name=\"viewport\" content=\"width=device-width\">"
                        + "<meta name=\"color-scheme\" content=\"light dark\"><title>Covey</title><style>" + STYLE
                        + "</style></head><body><h1>" + heading + "</h1><p>"
                        + (chinese ? chineseAdvice : advice)
                                .replace("{form}", form)
                                .replace("{root}", root)
                        + "</p>" + (cause.isEmpty() ? "" : "<pre>" + StringEscapeUtils.escapeHtml4(cause) + "</pre>")
                        + "</body></html>\n");
    }

    /** Returns whether Chinese precedes English in Accept-Language. Browsers list languages in order of preference. */
    private static boolean prefersChinese(@Nullable String languages) {
        String list = languages == null ? "" : languages.toLowerCase(Locale.ROOT);
        int chinese = list.indexOf("zh");
        int english = list.indexOf("en");
        return chinese >= 0 && (english < 0 || chinese < english);
    }

    private static String hash(String source) {
        try {
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(source.getBytes(StandardCharsets.UTF_8));
            return Base64.getEncoder().encodeToString(digest);
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException(impossible); // every JVM supports SHA-256
        }
    }
}
