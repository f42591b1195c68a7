"""The work of the console depends on what it shows, not on the number of keys or of writes."""

import threading

from console_case import ConsoleCase, main

KEYS = 1_000_000
BATCH = 10_000


class ManyKeys(ConsoleCase):
    names = ("alone",)
    flags = (f"--max-txn-ops={BATCH}",)

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        for first in range(0, KEYS, BATCH):
            cls.put_all(f"flat/{number:06}" for number in range(first, first + BATCH))
        cls.put("other")

    def test_the_tree_and_the_search_read_only_pages(self):
        self.open("keys")
        self.sees_rows("flat/ 1,000,000", "other")
        self.tab.sees(".space", "Not measured yet")
        self.tab.click("flat/", ".name")
        self.tab.sees(".row", "000001")
        self.tab.press("End")
        self.tab.sees(".row", "000199")
        self.tab.wait("the next page", lambda: self.tab.press("End") or
                      any(row > "000300" and row.isdigit() for row in self.tab.texts(".row")))
        self.assertLess(len(self.tab.texts(".row")), 60)
        self.tab.fill("[type=search]", "987654")
        self.sees_rows("flat/987654")
        self.assertLess(self.tab.received_bytes, 1_000_000)

    def test_a_link_leads_far_into_a_folder_without_reading_all_of_it(self):
        self.open("keys", key="flat/900000")
        self.sees_selected("900000")
        self.open("keys", key="flat/500000")
        self.sees_selected("500000")
        self.assertLess(self.tab.received_bytes, 1_000_000)
        self.tab.click("Go to the first entries", ".name")
        self.tab.sees(".row", "000001")

    def test_a_flood_of_writes_does_not_reach_the_browser(self):
        self.open("keys", key="other")
        self.sees_rows("flat/ 1,000,000", "other")
        self.tab.sees(".value", "The value is empty")
        is_over = threading.Event()

        def flood():
            while not is_over.wait(0.02):
                self.put_all((f"flat/{number:06}" for number in range(100)), "x" * 100)

        thread = threading.Thread(target=flood)
        thread.start()
        try:
            for number in range(4):
                self.put("other", f"value {number}")
                self.tab.sees("pre", f"value {number}")
        finally:
            is_over.set()
            thread.join()
        watches = sum(url.endswith("/watch") for url, _ in self.tab.requests)
        self.assertLess(self.tab.received_bytes, 400_000 + watches * 200_000)

        self.tab.click("Live")
        self.tab.sees(".live", "Paused")
        self.put("other", "")
        self.tab.click("Paused")
        self.tab.sees(".value", "The value is empty")


if __name__ == "__main__":
    main()
