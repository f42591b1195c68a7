"""The past of a key comes from an encrypted bucket, without a server."""

import os
import urllib.parse

from past_case import PastCases
from support.cases.bucket_case import BucketCase, main


class BucketTest(PastCases, BucketCase):
    def setUp(self):
        super().setUp()
        self.source = self.url
        self.read_flags = (self.identity,)

    def tearDown(self):
        self.assertEqual(os.listdir(self.path("tmp")), [])

    def test_a_question_downloads_only_its_span(self):
        member = self.single()
        member.stop()
        member.start(*self.flags)
        self.await_backup(1)
        self.await_backup(member.put("k", "early"))
        member.stop()
        early = set(self.keys())
        member.start()
        last = self.write_and_compact(member, "unarchived")
        member.stop()
        member.start(*self.flags)
        self.await_backup(last)
        self.await_backup(member.put("k", "late"))
        member.stop()
        for flag, allowed in (("--to-revision=2", early),
                              (f"--from-revision={last}", set(self.keys()) - early)):
            self.proxy.requests.clear()
            self.assertEqual(len(self.read("log", flag).stdout.splitlines()), 2)
            asked = urllib.parse.unquote(" ".join(path for _, path in self.proxy.requests))
            downloaded = {key for key in self.keys() if key in asked}
            self.assertTrue(downloaded)
            self.assertLessEqual(downloaded, allowed)


if __name__ == "__main__":
    main()
