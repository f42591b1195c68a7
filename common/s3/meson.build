# A client for object stores that speak S3. Debian's libs3 lacks Signature Version 4.
s3_lib = static_library(
  's3',
  'client.cc',
  'location.cc',
  'responses.cc',
  'settings.cc',
  'signature.cc',
  'temporary_credentials.cc',
  'transport.cc',
  'upload.cc',
  include_directories : root_inc,
  cpp_args : cold_args,
  dependencies : [fmt_dep, http_dep],
)
s3_dep = declare_dependency(link_with : s3_lib, dependencies : [fmt_dep, http_dep])
