"""A tab of Chromium, used as a person uses it: with the mouse and the keyboard."""

import base64
import contextlib
import json
import time

from support.waiting import WAIT_SECONDS, Wrong

KEY_CODES = {"Backspace": 8, "Tab": 9, "Enter": 13, "Escape": 27, "End": 35, "Home": 36,
             "ArrowLeft": 37, "ArrowUp": 38, "ArrowRight": 39, "ArrowDown": 40, "/": 191}
CONTROL = 2

# The elements that the user can see and reach: those of the uppermost dialog, if there is one.
REACHABLE = """(selector) => [...([...document.querySelectorAll('dialog')].pop() ?? document)
  .querySelectorAll(selector)].filter((element) => element.checkVisibility())"""

# A live page may move an element between the aiming and the click. This function returns the middle
# of the element with these words, and swallows a click that hits anything else. `window.isAiming`
# stays true until the element has got its click.
AIM = """(words) => (element, at, all) => {
  const fits = (each) => [each.innerText.trim(), each.ariaLabel].includes(words);
  if (!fits(element) || all.find(fits) !== element) return;
  window.isAiming = true;
  window.isHit = ({target, x, y}) => {
    const {left, right, top, bottom} = element.getBoundingClientRect();
    return fits(element) && left <= x && x <= right && top <= y && y <= bottom &&
      (element.contains(target) || target.contains(element));
  };
  window.guard ??= (event) => {
    if (!window.isAiming || !event.isTrusted) return;
    if (window.isHit(event)) return void (window.isAiming = event.type !== 'click');
    window.isHit = () => false;
    event.preventDefault();
    event.stopImmediatePropagation();
  };
  for (const type of ['mousedown', 'click']) addEventListener(type, window.guard, true);
  element.scrollIntoView({block: 'nearest'});
  const {x, y, width, height} = element.getBoundingClientRect();
  return {x: x + width / 2, y: y + height / 2};
}"""


class Tab:
    def __init__(self, browser):
        self._browser = browser
        self._target = browser.send("Target.createTarget", url="about:blank")["targetId"]
        self._session = browser.send("Target.attachToTarget", targetId=self._target,
                                     flatten=True)["sessionId"]
        self.faults = []  # exceptions, breaches of the content security policy, alerts
        self.expects_errors = False  # if so, an error in the browser's log is not a fault
        self.requests = []  # the URL and the body of each
        self.received_bytes = 0
        self._held = []  # the ids of the requests whose responses are held back
        browser.listeners[self._session] = self._on_event
        for domain in ("Runtime", "Log", "Page", "Network"):
            self.send(f"{domain}.enable")
        self.send("Emulation.setFocusEmulationEnabled", enabled=True)
        self.resize(1280, 800)

    def _on_event(self, name, event):
        if name in ("Runtime.exceptionThrown", "Page.javascriptDialogOpening"):
            self.faults.append(event)
        elif name == "Log.entryAdded" and event["entry"]["level"] == "error":
            if self.expects_errors:
                return
            if "/v3/" not in event["entry"].get("url", "") or event["entry"]["source"] != "network":
                self.faults.append(event)
        elif name == "Network.requestWillBeSent":
            self.requests.append((event["request"]["url"], event["request"].get("postData")))
        elif name == "Fetch.requestPaused":
            self._held.append(event["requestId"])
        elif name == "Network.dataReceived":
            self.received_bytes += event["dataLength"]

    def send(self, method, **params):
        return self._browser.send(method, self._session, **params)

    def close(self):
        self._browser.send("Target.closeTarget", targetId=self._target)

    def open(self, url):
        self.send("Page.navigate", url=url)

    def reload(self):
        self.run("window.isOld = true")
        self.send("Page.reload")
        self.wait("a new page", lambda: self.run("!window.isOld"))

    @contextlib.contextmanager
    def holding_responses(self, path):
        """Meanwhile the member serves these calls, but the page gets no response."""
        self._held.clear()
        self.send("Fetch.enable",
                  patterns=[{"urlPattern": f"*/v3/{path}", "requestStage": "Response"}])
        yield
        self.send("Fetch.disable")

    @contextlib.contextmanager
    def losing_response(self, path):
        """The member serves the first such call, and its response is lost."""
        with self.holding_responses(path):
            yield
            self.wait(f"a response to {path}", lambda: self.run("1") and self._held)
            self.send("Fetch.failRequest", requestId=self._held[0], errorReason="ConnectionReset")

    def place_of(self, selector):
        """The middle of the first such element."""
        return self.wait(f"{selector} is there", lambda: self.each(selector, """(element) => {
          const {x, y, width, height} = element.getBoundingClientRect();
          return {x: x + width / 2, y: y + height / 2};
        }"""))[0]

    def mouse(self, place, *kinds, count=1):
        """`count` is 2 for the second click of a double click."""
        for kind in kinds or ("mousePressed", "mouseReleased"):
            self.send("Input.dispatchMouseEvent", type=kind, button="left", clickCount=count,
                      **place)

    def resize(self, width, height, scale=1):
        self.send("Emulation.setDeviceMetricsOverride", width=width, height=height,
                  deviceScaleFactor=scale, mobile=False)

    def prefer(self, scheme):
        self.send("Emulation.setEmulatedMedia",
                  features=[{"name": "prefers-color-scheme", "value": scheme}])

    def screenshot(self):
        return base64.b64decode(self.send("Page.captureScreenshot")["data"])

    def run(self, script):
        result = self.send("Runtime.evaluate", expression=script, returnByValue=True,
                           awaitPromise=True)
        if "exceptionDetails" in result:
            raise Wrong(result["result"].get("description", result))
        return result["result"].get("value")

    def each(self, selector, function):
        return self.run(f"({REACHABLE})({json.dumps(selector)}).map({function})")

    def texts(self, selector):
        """The text of each element, with one blank for any white space."""
        return [" ".join(text.split()) for text in self.each(selector, "(e) => e.innerText")]

    def wait(self, what, is_so):
        """Returns the first true result. A page that is loading cannot run scripts."""
        deadline = time.monotonic() + WAIT_SECONDS / 2
        while True:
            try:
                if result := is_so():
                    return result
            except Wrong as error:
                if "context" not in str(error) and "navigated" not in str(error):
                    raise
            if time.monotonic() > deadline or self.faults:
                raise Wrong(f"never: {what}\nfaults: {self.faults}\nthe page says:\n"
                            + self.run("document.body.innerText")[:3000])
            time.sleep(0.05)

    def sees(self, selector, words=""):
        self.wait(f"{selector} says {words!r}",
                  lambda: any(words in text for text in self.texts(selector)))

    def sees_exactly(self, selector, texts):
        self.wait(f"{selector} are {texts}", lambda: self.texts(selector) == texts)

    def click(self, words, selector="a, button:enabled"):
        """Clicks on the first element that has this text or label."""
        def hits():
            place = next(filter(None, self.each(selector, f"({AIM})({json.dumps(words)})")), None)
            if place is None:
                return False
            self.mouse(place)
            # The click may have begun to load another page.
            return self.wait("the page responds", lambda: [self.run("!window.isAiming")])[0]
        self.wait(f"{selector} with {words!r} takes a click", hits)

    def press(self, *keys, modifiers=0):
        for key in keys:
            event = {"key": key, "windowsVirtualKeyCode": KEY_CODES[key], "modifiers": modifiers}
            text = "" if modifiers else {"Enter": "\r", "/": "/"}.get(key, "")
            self.send("Input.dispatchKeyEvent", type="keyDown", text=text, **event)
            self.send("Input.dispatchKeyEvent", type="keyUp", **event)

    def dismiss(self):
        """Closes the uppermost dialog with Escape. A dialog ignores the key while it is busy."""
        count = "document.querySelectorAll('dialog').length"
        self.wait("the dialog is idle", lambda: not self.texts("[aria-busy=true]"))
        before = self.run(count)
        self.press("Escape")
        self.wait("the dialog closes", lambda: self.run(count) < before)

    def type(self, text):
        self.send("Input.insertText", text=text)

    def fill(self, selector, text):
        self.wait(f"{selector} is there",
                  lambda: self.each(selector, "(e) => (e.focus(), e.select())"))
        self.type(text) if text else self.press("Backspace")
