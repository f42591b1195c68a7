"""Prints the chains of certificate_rules_test.py as seeds for x509.cc, one a line in base64."""

import random

import odd_chains
from support.encoding import b64
from support.x509_writer import PEM_STYLES, certificates_pem, revocation_list


def main():
    cases = [odd.case for odd in odd_chains.all_cases(random.Random(1), 0)]
    for case in cases:
        print(b64(b"".join(each.der for each in case.presented + case.trusted)))
    # A certificate that is trusted itself needs no valid signature, and runs several times faster.
    for case in cases[::2]:
        print(b64(case.presented[0].der))
    leaf = cases[0].presented[0]
    print(b64(leaf.der + revocation_list(leaf.issuer, [leaf.serial])))
    for style in PEM_STYLES:
        print(b64(certificates_pem([leaf], style)))


if __name__ == "__main__":
    main()
