#include "common/cli/man_page.h"

#include <doctest/doctest.h>

using quorate::ManPage;

namespace {

std::string after_paragraph(const ManPage& page) {
  return page.text().substr(page.text().rfind(".PP\n") + 4);
}

}  // namespace

TEST_CASE("a line of text is never a command of troff (groff(7), control characters)") {
  ManPage page{"p", "does p"};
  page.paragraph("see\n.so /etc/passwd\n'br\na\\fBb");
  CHECK(after_paragraph(page) == "see\n\\&.so /etc/passwd\n\\(aqbr\na\\efBb\n");
}

TEST_CASE("text that is copied from a page into a shell keeps its characters") {
  ManPage page{"p", "does p"};
  page.literal("  p --x='a' ~/`b`^\n\n");
  CHECK(after_paragraph(page) == ".nf\n  p \\-\\-x=\\(aqa\\(aq \\(ti/\\(gab\\(ga\\(ha\n.fi\n");
}

TEST_CASE("an empty line begins a paragraph") {
  ManPage page{"p", "does p"};
  page.paragraph("one\ntwo\n\nthree");
  CHECK(page.text().ends_with(".PP\none\ntwo\n.PP\nthree\n"));
}

TEST_CASE("the items of a list do not run together") {
  ManPage page{"p", "does p"};
  page.paragraph("If:\n- one\n  more\n- two");
  CHECK(after_paragraph(page) == "If:\n.IP \\(bu 2\none\nmore\n.IP \\(bu 2\ntwo\n");
}

TEST_CASE("a page begins as whatis(1) reads it") {
  const ManPage page{"some-name", "does it"};
  CHECK(page.text().starts_with(".TH SOME-NAME 1 "));
  CHECK(page.text().ends_with(".SH \"NAME\"\nsome\\-name \\- does it\n"));
}
