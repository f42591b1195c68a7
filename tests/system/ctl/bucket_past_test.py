"""The past of a key comes from an encrypted bucket, without a server."""

import os

from past_case import PastCases
from support.cases.bucket_case import BucketCase, main


class BucketTest(PastCases, BucketCase):
    def setUp(self):
        super().setUp()
        self.source = self.url
        self.read_flags = (self.identity,)

    def tearDown(self):
        self.assertEqual(os.listdir(self.path("tmp")), [])


if __name__ == "__main__":
    main()
