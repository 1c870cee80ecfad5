<linker>
  <!--
    .NET formats a stack trace for every refused connection and cancelled request, before it throws the exception. Native AOT first builds
    a table of all methods for that, which takes 30 ms and keeps 3 MiB. Without this method, an exception's trace begins where it is thrown.
  -->
  <assembly fullname="System.Private.CoreLib">
    <type fullname="System.Exception">
      <method signature="System.Void SetCurrentStackTrace()" body="stub" />
    </type>
  </assembly>
</linker>
